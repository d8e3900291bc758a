package explore

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/sim"
)

// Options say what may happen in a world, and how far the search goes. They take the place of the Network, Disk and Liars of a
// sim.Config. The zero Options are an asynchronous network that loses nothing.
type Options struct {
	Budget Budget
	Bounds Bounds

	Delay func(from, to sim.NodeID) Window // of a message; nil: that of a sim.ConstantDelay in the Config, else any
	FIFO  bool                             // no message overtakes another on its link
	Write *Window                          // until a write is durable; nil: that of a sim.LatentDisk in the Config, any with another Disk
	Fates []sim.WriteFate                  // what a crash can make of a write in flight; nil: lost, kept, and torn if a sim.LatentDisk tears
	Drift []int                            // in ppm: each clock has any one of these for a whole run; nil: the mean rate of Config.Clock
	Frail []sim.NodeID                     // who can crash, pause, be cut off and lie; nil: all

	Judges []Judge
	Noted  func(note any) bool // which notes the Judges get; nil: all

	// Each calls do(0) to do(n-1), in any order or at once, and returns when all are done; nil: one by one. The result is the same.
	Each func(n int, do func(int))
	// More is asked now and then whether there is time to go on; nil: there is.
	More func(visits, depth int) bool
}

// Budget is how many faults of each kind one run has at most.
type Budget struct {
	Crashes    int `json:"crashes"`    // between two handlers; the node recovers at any time, or never
	Pauses     int `json:"pauses"`     // the node resumes at any time, or never
	Partitions int `json:"partitions"` // one node is cut off from the other frail ones, for any time
	Losses     int `json:"losses"`     // of messages
	Duplicates int `json:"duplicates"` // messages that arrive twice
	Late       int `json:"late"`       // messages that take any time beyond their Window
	Liars      int `json:"liars"`      // nodes that, for each message, tell the truth, its falsehood (Falsify, Corrupt), both or nothing
}

// covers reports whether b has at least as much of everything as c.
func (b Budget) covers(c Budget) bool {
	return b.Crashes >= c.Crashes && b.Pauses >= c.Pauses && b.Partitions >= c.Partitions && b.Losses >= c.Losses &&
		b.Duplicates >= c.Duplicates && b.Late >= c.Late && b.Liars >= c.Liars
}

// Bounds end a search that is not exhaustive, at the same place on every machine.
type Bounds struct {
	Depth  int   // steps of a run; 0: DefaultDepth
	States int   // visits of states; 0: DefaultStates
	Memory int64 // bytes that the visits take, as the search counts them; 0: DefaultMemory
}

// The default bounds, and the size of the largest world.
const (
	DefaultDepth  = 1000
	DefaultStates = 100_000
	DefaultMemory = 500_000_000
	MaxNodes      = 64
	MaxPending    = 128 // messages, timers and writes at once
)

// Window is how long something takes: from Min to Max, both included.
type Window struct{ Min, Max time.Duration }

// Forever is the Max of a Window without an end.
const Forever time.Duration = math.MaxInt64

func (w Window) String() string {
	switch w.Max {
	case w.Min:
		return w.Min.String()
	case Forever:
		return fmt.Sprintf("%v or longer", w.Min)
	}
	return fmt.Sprintf("%v to %v", w.Min, w.Max)
}

func (w Window) valid() bool { return 0 <= w.Min && w.Min <= w.Max }

// Judge is a claim about the notes of a run, such as the history of its clients. Check is called whenever there are new
// notes, with all of them. Its verdict may depend on their order, nodes and values, but not on their times.
type Judge struct {
	Name  string
	Check func(notes []sim.Event) error
}

// ErrUndecided is what a Judge returns that cannot tell.
var ErrUndecided = errors.New("explore: undecided")

// Allowed reports whether an action may stand in a sim.Schedule among the Config.Faults of a search. It happens at its time in
// every run. The node of a sim.Lie has the choices of Budget.Liars.
func Allowed(a sim.Action) bool {
	switch a.(type) {
	case sim.Crash, sim.CrashDuring, sim.Recover, sim.Pause, sim.Resume, sim.Cut, sim.Heal, sim.Lie, sim.StepWall:
		return true
	}
	return false
}

// validate reports all that is wrong with options whose defaults are filled in.
func (o *Options) validate(nodes int) error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("explore: Options."+format, args...)) }
	if !o.Budget.covers(Budget{}) {
		bad("Budget is %+v, want 0 or more of each", o.Budget)
	}
	if b := o.Bounds; b.Depth < 0 || b.States < 0 || b.Memory < 0 {
		bad("Bounds are %+v, want 0 or more of each", b)
	}
	for i := range nodes * nodes {
		if from, to := sim.NodeID(i/nodes), sim.NodeID(i%nodes); from != to && !o.Delay(from, to).valid() {
			bad("Delay from %v to %v is %v, want 0 <= Min <= Max", from, to, o.Delay(from, to))
			break
		}
	}
	if !o.Write.valid() {
		bad("Write is %v, want 0 <= Min <= Max", o.Write)
	}
	for _, ppm := range o.Drift {
		if ppm < -maxDrift || ppm > maxDrift {
			bad("Drift has %d ppm, want %d to %d", ppm, -maxDrift, maxDrift)
		}
	}
	for _, id := range o.Frail {
		if id < 0 || int(id) >= nodes {
			bad("Frail has %v, want n0 to n%d", id, nodes-1)
		}
	}
	for i, j := range o.Judges {
		if j.Name == "" || j.Check == nil {
			bad("Judges[%d] is incomplete, want a Name and a Check", i)
		}
	}
	return errors.Join(errs...)
}
