package generals

import (
	"errors"
	"fmt"
	"time"

	"lightcone/sim"
)

// Config describes the problem and the algorithm.
type Config struct {
	Generals int           // number of generals, including the commander: nodes 0 to Generals-1
	M        int           // the m of OM(m) and SM(m): traitors tolerated; there are m+1 rounds of messages
	Signed   bool          // SM(m) instead of OM(m)
	Order    Order         // the commander's order
	Start    time.Duration // when the commander gives the order, on its clock; 0 means at the start of the run
	Round    time.Duration // length of a round, on each general's clock; must be longer than any message delay
}

// maxMessages limits OM(m). A Config whose runs would send more messages is rejected.
const maxMessages = 1_000_000

// Validate reports every problem with the configuration.
func (c Config) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("generals: Config."+format, args...)) }
	if c.Generals < 2 || c.Generals > maxGenerals {
		bad("Generals is %d, want 2 to %d", c.Generals, maxGenerals)
	}
	if c.M < 0 || c.M > max(0, c.Generals-2) {
		bad("M is %d, want 0 to %d, the number of generals minus two", c.M, max(0, c.Generals-2))
	} else if n := OralMessages(c.Generals, c.M); !c.Signed && n > maxMessages {
		bad("M is %d with %d generals, which takes %d messages or more, want a smaller M that takes at most %d", c.M, c.Generals, n, maxMessages)
	}
	if c.Order > Attack {
		bad("Order is %v, want retreat or attack", c.Order)
	}
	if c.Start < 0 {
		bad("Start is %v, want 0 or more", c.Start)
	}
	if c.Round <= 0 {
		bad("Round is %v, want more than 0", c.Round)
	}
	return errors.Join(errs...)
}

// maxGenerals is the number of generals that fit into a path's key, at one byte each.
const maxGenerals = 256

// Takes returns the time by which all generals have decided, on their own clocks.
func (c Config) Takes() time.Duration { return c.Start + time.Duration(c.M+1)*c.Round }

// New returns a function that creates the generals, for sim.Config.New. The Config must be valid.
func New(c Config) func(sim.NodeID) sim.Process {
	return func(sim.NodeID) sim.Process { return &Process{cfg: c} }
}
