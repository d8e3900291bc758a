package mutant

import (
	"context"
	"strings"
	"testing"

	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// Hunt is what the stages need from a call such as simtest.Hunt.
type Hunt struct {
	Servers    int      // as in sim.Config
	Properties []string // the names of those that a run can violate
	FirstSeed  uint64
	IsPartial  bool // see Report

	// IsDone reports whether the ordinary hunt would end after some runs, which have taken some work.
	IsDone func(runs int, work uint64) bool
	// Run makes the run of a seed, with a further observer.
	Run func(seed uint64, probe sim.Observer) (Run, error)
	// IsUndecided reports whether the runs so far show too little for a pass.
	IsUndecided func() bool
	// HasDoubts, if not nil, is a last and stricter IsUndecided.
	HasDoubts func() bool
	// CheckKept returns the zero value if the kept cases pass.
	CheckKept func() Catcher
	// Examine, if not nil, ends the job if the failure of a seed may be the original's. It is costly for a rare failure.
	Examine func(seed uint64, isRare bool)

	// Harsher names further faults, such as "simtest.LastingFaults". It is "" if none would help.
	Harsher string
	// RunHarsher makes some runs with those faults, and returns the zero value if they pass. No other run may follow.
	RunHarsher func(probe sim.Observer) (Catcher, error)
}

// Run is the result of one seed.
type Run struct {
	Work     uint64 // in events
	Digest   uint64
	IsLong   bool
	CaughtBy Catcher // the zero value if the run has passed
}

func (r Run) failed() bool { return r.CaughtBy != Catcher{} }

// These catch a mutant outside the run of a seed.
var (
	Undecided = Catcher{Other: "undecided hunt"}
	KeptCase  = Catcher{Other: "kept case"}
)

var panicked = Catcher{Other: sim.Panicked.String()}

// CatcherOf returns what has ended a run that has failed.
func CatcherOf(r *sim.Result) Catcher {
	for _, p := range r.Properties {
		if p.Verdict == r.Verdict {
			return Catcher{Property: p.Name}
		}
	}
	switch {
	case r.Verdict == sim.Panicked && strings.Contains(r.Err.Error(), OutOfFuel):
		return Catcher{Other: "endless loop"}
	case r.Verdict == sim.LimitReached:
		return Catcher{Other: "endless run"}
	}
	return Catcher{Other: r.Verdict.String()}
}

// CheckKept returns the zero value if a test's kept cases pass.
func CheckKept(t testing.TB, r harness.Request, kept []harness.Cases) Catcher {
	front := harness.Front{Kept: kept, Search: func(context.Context) error { return nil }}
	if front.Run(t, r) != nil {
		return KeptCase
	}
	return Catcher{}
}

// Names returns the names of the properties that a run can violate.
func Names(properties []sim.Property) (names []string) {
	for _, p := range properties {
		if p.Mode != sim.Sometimes {
			names = append(names, p.Name)
		}
	}
	return names
}
