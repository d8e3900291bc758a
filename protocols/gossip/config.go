package gossip

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// Mode says in which direction the rumor travels in a call.
type Mode string

// The modes.
const (
	Push     Mode = "push"      // the caller sends the rumor
	Pull     Mode = "pull"      // the caller asks for the rumor
	PushPull Mode = "push-pull" // the caller sends the rumor if it knows it, and asks otherwise
)

func (m Mode) pushes() bool { return m != Pull }
func (m Mode) pulls() bool  { return m != Push }

// Timing says when a node's rounds begin.
type Timing string

// The timings.
const (
	Aligned   Timing = "aligned"   // when the node's clock shows a multiple of Round
	Staggered Timing = "staggered" // every Round, from a random offset in [0, Round) per node
	Poisson   Timing = "poisson"   // after exponentially distributed times with mean Round
)

// Stop says when a node that knows the rumor stops spreading it (Demers et al., section 1.4).
type Stop string

// The stop rules.
const (
	Never           Stop = "never"
	BlindCounter    Stop = "blind-counter"    // after K rounds
	BlindCoin       Stop = "blind-coin"       // after each round with probability 1/K
	FeedbackCounter Stop = "feedback-counter" // after K consecutive rounds in which every node that it told already knew
	FeedbackCoin    Stop = "feedback-coin"    // with probability 1/K whenever a node that it told already knew
)

func (s Stop) feedback() bool { return s == FeedbackCounter || s == FeedbackCoin }
func (s Stop) blind() bool    { return s == BlindCounter || s == BlindCoin }

// Config configures how a rumor spreads. Mode and Round are required; the other fields have defaults.
type Config struct {
	Mode    Mode
	Round   time.Duration // on each node's own clock
	Fanout  int           // number of distinct nodes called per round; default 1
	Timing  Timing        // default Aligned
	Stop    Stop          // default Never
	K       int           // parameter of the stop rule; default 1
	Sources int           // nodes 0 to Sources-1 know the rumor from the start; default 1
	Durable bool          // a node remembers the rumor across a crash
	Bug     Bug           // empty for none
}

// Bug is an implementation bug that is planted on purpose. The empty Bug plants nothing.
type Bug string

// The planted bugs.
const (
	// CallsItself picks partners from all nodes, including the caller.
	CallsItself Bug = "calls-itself"
	// AskTaken mistakes a request for the rumor itself: a node that is asked believes that it has heard it.
	AskTaken Bug = "ask-taken"
	// TellsOnce stops after the first round, regardless of the stop rule, so lost messages are never repaired.
	TellsOnce Bug = "tells-once"
	// SamePartner calls the same partners in every round.
	SamePartner Bug = "same-partner"
	// ForgetsRepeated forgets the rumor on hearing it again, like code that toggles a flag instead of setting it.
	ForgetsRepeated Bug = "forgets-repeated"
)

// Bugs returns all bugs.
func Bugs() []Bug { return []Bug{CallsItself, AskTaken, TellsOnce, SamePartner, ForgetsRepeated} }

// maxFanout bounds Config.Fanout.
const maxFanout = 64

// Validate reports every problem with the configuration for the given number of nodes.
func (c Config) Validate(nodes int) error {
	c = c.withDefaults()
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("gossip: Config."+format, args...)) }
	if !slices.Contains([]Mode{Push, Pull, PushPull}, c.Mode) {
		bad("Mode is %q, want push, pull or push-pull", c.Mode)
	}
	if c.Round <= 0 {
		bad("Round is %v, want more than 0", c.Round)
	}
	if most := min(nodes-1, maxFanout); c.Fanout < 1 || c.Fanout > max(most, 1) {
		bad("Fanout is %d, want 1 to %d", c.Fanout, max(most, 1))
	}
	if !slices.Contains([]Timing{Aligned, Staggered, Poisson}, c.Timing) {
		bad("Timing is %q, want aligned, staggered or poisson", c.Timing)
	}
	switch {
	case !slices.Contains([]Stop{Never, BlindCounter, BlindCoin, FeedbackCounter, FeedbackCoin}, c.Stop):
		bad("Stop is %q, want never, blind-counter, blind-coin, feedback-counter or feedback-coin", c.Stop)
	case c.Stop.feedback() && c.Mode == Pull:
		bad("Stop is %s with pull, want never, blind-counter or blind-coin: only nodes that lack the rumor ask for it, so there is no feedback", c.Stop)
	}
	if c.K < 1 || c.K > maxK {
		bad("K is %d, want 1 to %d", c.K, maxK)
	}
	if c.Sources < 1 || c.Sources > nodes {
		bad("Sources is %d, want 1 to %d, the number of nodes", c.Sources, nodes)
	}
	if c.Bug != "" && !slices.Contains(Bugs(), c.Bug) {
		bad("Bug is %q, want none or one of %s", c.Bug, strings.Trim(fmt.Sprint(Bugs()), "[]"))
	}
	return errors.Join(errs...)
}

// maxK bounds Config.K.
const maxK = 1000

func (c Config) withDefaults() Config {
	c.Fanout, c.K, c.Sources = orOne(c.Fanout), orOne(c.K), orOne(c.Sources)
	if c.Timing == "" {
		c.Timing = Aligned
	}
	if c.Stop == "" {
		c.Stop = Never
	}
	return c
}

func orOne(n int) int {
	if n == 0 {
		return 1
	}
	return n
}

// New returns a function that creates a world's processes, for sim.Config.New. They share the configuration.
func New(c Config) func(sim.NodeID) sim.Process {
	c = c.withDefaults()
	return func(sim.NodeID) sim.Process { return &Process{cfg: &c} }
}

// roundOf returns the number of the aligned round that contains a clock reading, counting from 1. A clock that
// is behind reads less than 0 at first, and its rounds then have the numbers 0, -1 and so on.
func (c *Config) roundOf(reading time.Duration) int {
	if reading < 0 {
		return int((reading + 1) / c.Round)
	}
	return int(reading/c.Round) + 1
}
