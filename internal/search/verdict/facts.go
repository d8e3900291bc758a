package verdict

import (
	"strings"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// Search says who has chosen the faults of a search, and so which coverage its user can expect.
type Search uint8

// The kinds of search.
const (
	Hunt      Search = iota // simtest.Hunt, kvtest, hunttest.Swarm and lightcone hunt
	AsWritten               // simtest.Run and hunttest.Run
	Row                     // one row of simtest.Tolerates
)

// Facts describe a search without a failure. A search leaves a field zero if it cannot happen there.
type Facts struct {
	Search     Search
	IsScenario bool // the fixes name the keys of a scenario, and not the fields of sim.Config
	IsReplay   bool // the user has asked to repeat one seed
	IsCutShort bool // the user has asked for fewer runs than usual; a time does not count, since the machine decides how many fit
	HasCheck   bool // some run had an observer, or a check that could have failed; see [IsCheck]

	// IsFormerCourse says that the test belongs to a course that version 0.13 or earlier has packed. Later rules do not apply
	// to it, since its hand-ins must keep their grades.
	IsFormerCourse bool

	Runs       int
	Idle       int // the runs that handled no message and no timer
	Unanswered int // the runs in which clients sent requests, and got no response
	Ended      int // the runs that a property with Ends has stopped
	Outside    int // those of them that left the protocol's model
	Dropped    int // the runs that the search has stopped for their length, after their traffic had stopped growing

	Exits    []string // the ways in which runs left the model
	TooShort sim.Time // Config.Until, if the protocol does something only after that time
	IsOneRun bool     // all runs have one digest
	HasDrawn bool     // a process drew a random number in that run; see [HasDrawn]

	Abandoned []uint64 // the seeds whose runs were too slow to finish; they are not in Runs

	Overrun            *Overrun    // a run that a limit has stopped, and that is not in Dropped
	StormWithoutFaults *sim.Result // a run without faults whose messages keep multiplying

	MissedFaults       []string // describe the faults that were due, and acted in no run
	MissedRandomFaults bool     // one of the user's random faults acted in no run

	Unexamined []string // describe the promises that had nothing to check in any run, each with its fix
	Preempted  []string // the liveness properties that never held, because another property ended every run first
	Unreached  []Goal   // the goals that no run has reached
}

// Overrun is a run that a limit has stopped. Its fields are zero if they were not recorded.
type Overrun struct {
	Seed   uint64
	Events uint64
	Now    sim.Time
}

// Goal is a coverage property, or a promise that applies only in some runs.
type Goal struct {
	Name          string
	Missing       string // if not "", it replaces the usual words on the goal and its fix
	Ends          bool   // see sim.Property.Ends
	IsUnreachable bool   // see declare.Instance.Unreachable
}

// IsCheck reports whether a run can violate a property. No run violates a coverage property, or one that states an assumption.
func IsCheck(p sim.Property) bool {
	return p.Mode != sim.Sometimes && !strings.HasPrefix(p.Name, hunted.OutsidePrefix)
}

// HasDrawn reports whether some process of a world has drawn a random number.
func HasDrawn(w *sim.World) bool {
	for id := range sim.NodeID(w.View().Nodes()) {
		if w.Steer().Drew(id) {
			return true
		}
	}
	return false
}
