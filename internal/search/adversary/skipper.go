package adversary

import (
	"slices"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// Skipper leaves out the checks of liveness properties that cannot affect a run. The result of such a property is ignored
// while the faults go on, so its check matters then only if it keeps state.
//
// A Check that parallel runs share can keep state only in sim.View.Shared. The Skipper makes the first check of each run, and
// sees whether that uses any. It serves one run, and must be among its observers.
type Skipper struct {
	// HasErred says that a property has used state after some of its checks were skipped. The run must then be repeated without
	// a Skipper.
	HasErred bool

	reads   *sim.Reads
	crashes uint64 // so far
}

// NewSkipper returns the properties that a run must use, and their Skipper. That is nil if no check can be skipped.
func NewSkipper(properties []sim.Property) (*Skipper, []sim.Property) {
	mayEndEarly := slices.ContainsFunc(properties, func(p sim.Property) bool { return p.Ends }) // see Liveness.Unchecked
	if mayEndEarly || !slices.ContainsFunc(properties, maySkip) {
		return nil, properties
	}
	s := &Skipper{}
	properties = slices.Clone(properties)
	for i, p := range properties {
		if maySkip(p) {
			properties[i].Check = s.skipping(p.Check)
		}
	}
	return s, properties
}

func maySkip(p sim.Property) bool { return isLiveness(p) && p.Check != nil && !p.Sampled }

// skipping returns a check that does nothing during the faults except after a crash, unless its first call shows that it needs every step.
func (s *Skipper) skipping(check func(sim.View) error) func(sim.View) error {
	var run *hunted.Run // nil before the first check
	var isStateless bool
	var crashes uint64
	return func(v sim.View) error {
		if isStateless && run.Phase == hunted.Faulty {
			if s.crashes == crashes { // a check is likeliest to panic once a node has no process
				return errFaultsGoOn
			}
			crashes = s.crashes
		}
		*s.reads = sim.Reads{}
		err := check(v)
		needsEveryStep := s.reads.Shared || s.reads.Touched
		if run == nil {
			run = hunted.Of(v)
			isStateless = !needsEveryStep
		}
		s.HasErred = s.HasErred || isStateless && needsEveryStep
		return err
	}
}

// WatchReads is called by sim.New.
func (s *Skipper) WatchReads(reads *sim.Reads) { s.reads = reads }

// Wants implements sim.Chooser.
func (*Skipper) Wants(k sim.Kind) bool { return k == sim.Crashed }

// Observe implements sim.Observer.
func (s *Skipper) Observe(*sim.Event) { s.crashes++ }
