package explore

import (
	"errors"
	"fmt"
	"math"
	"time"

	"lightcone/sim"
)

// Options defines what may happen in a world and how far the search goes. It replaces the Network, Disk and Liars of a
// sim.Config. The zero value is an asynchronous network that loses nothing.
type Options struct {
	Budget Budget
	Bounds Bounds

	// Untimed selects the untimed search: any message may arrive next or never, and any timer may fire. It ignores Delay,
	// Drift, Each and the end of the run. Pauses, partitions and late messages need no budget, nor do losses without FIFO.
	Untimed bool

	// Timers limits how often each kind of timer fires in one untimed run. Those timeouts do not count toward
	// Bounds.Timeouts. A timer's kind is its tag, if that is a string or has a String method, and otherwise the name of
	// the tag's type.
	Timers map[string]int
	// Symmetric names 2 to 5 nodes that are interchangeable, which saves an untimed search most of its states. The search
	// checks the claim, and returns an error if it is false.
	Symmetric []sim.NodeID
	// Roles lists the protocol's roles, so that an untimed search can say which it has not reached.
	Roles []string
	// Unreduced makes an untimed search keep every message, count every timeout, and try only any order. It also
	// tries every tie with a node's message to itself, however long that takes.
	Unreduced bool

	Delay func(from, to sim.NodeID) Window // message delays; nil means the Config's sim.ConstantDelay if it has one, and otherwise any delay
	FIFO  bool                             // links keep their order, as with Config.FIFO; that field and network.FIFO set it too
	Write *Window                          // write latency; nil means that of the Config's sim.LatentDisk, or any latency for another Disk; see the package comment for crashes
	Fates []sim.WriteFate                  // what a crash can do to a write in flight; nil means lost or kept, and torn if the sim.LatentDisk tears
	Drift []int                            // the possible drifts in ppm, each constant for a run; nil means the mean rate of Config.Clock
	Frail []sim.NodeID                     // the nodes that can crash, pause, be isolated or lie; nil means all

	Judges []Judge
	Noted  func(note any) bool // selects the notes that the Judges get; nil means all

	// Each calls do(0) to do(n-1), in any order or concurrently, and returns when all calls are done. If it is nil, the
	// calls are sequential. It does not affect the result.
	Each func(n int, do func(int))
	// More is called periodically, and stops the search by returning false. If it is nil, there is no time limit. An
	// untimed search passes the bound on timeouts that it has completed in place of the depth.
	More func(visits, depth int) bool
}

// Budget is the maximum number of faults of each kind in one run.
type Budget struct {
	Crashes    int `json:"crashes"`    // the node restarts at any time, or never
	Pauses     int `json:"pauses"`     // the node resumes at any time, or never
	Partitions int `json:"partitions"` // one node is isolated from the other Frail nodes, for any length of time
	Losses     int `json:"losses"`     // lost messages
	Duplicates int `json:"duplicates"` // messages that arrive twice
	Late       int `json:"late"`       // messages delayed arbitrarily beyond their Window
	Liars      int `json:"liars"`      // nodes that send the original, its falsified form (Falsify, Corrupt), both or neither, for each message
}

// covers reports whether b has at least as much of everything as c.
func (b Budget) covers(c Budget) bool {
	return b.Crashes >= c.Crashes && b.Pauses >= c.Pauses && b.Partitions >= c.Partitions && b.Losses >= c.Losses &&
		b.Duplicates >= c.Duplicates && b.Late >= c.Late && b.Liars >= c.Liars
}

// Bounds limits a search. A bounded search stops at the same point on every machine.
type Bounds struct {
	Depth  int   // steps per run; 0 means DefaultDepth
	States int   // visits to states; 0 means DefaultStates, or no limit for an untimed search
	Memory int64 // estimated bytes used by visits; 0 means DefaultMemory, or DefaultUntimedMemory

	// Timeouts is the number of timeouts and faults in one run up to which an untimed search must come to pass. If it is
	// 0, the search goes on until no state is left or it reaches a limit.
	Timeouts int
}

// The default bounds, and the limits on a world's size.
const (
	DefaultDepth  = 1000
	DefaultStates = 100_000
	DefaultMemory = 500_000_000

	DefaultUntimedMemory = 1_000_000_000

	MaxNodes   = 64
	maxPending = 128 // messages, timers and writes pending at once
)

// Window is a range of durations from Min to Max, inclusive.
type Window struct{ Min, Max time.Duration }

// Forever is the Max of an unbounded [Window].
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

// Judge is a check on the notes of a run, such as a client history. Check is called with all notes whenever there are
// new ones. Its result may depend on their order, nodes and values, but not on their times.
type Judge struct {
	Name  string
	Check func(notes []sim.Event) error
}

// ErrUndecided is the error that a [Judge] returns when it cannot decide.
var ErrUndecided = errors.New("explore: undecided")

// Allowed reports whether an action may appear in a sim.Schedule in the Config.Faults of a search. Such an action
// happens at its scheduled time in every run. The node of a sim.Lie gets the same choices as under Budget.Liars.
func Allowed(a sim.Action) bool {
	switch a.(type) {
	case sim.Crash, sim.CrashDuring, sim.Recover, sim.Pause, sim.Resume, sim.Cut, sim.Heal, sim.Lie, sim.StepWall:
		return true
	}
	return false
}

// validate reports every problem with the options. Defaults must already be applied.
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
