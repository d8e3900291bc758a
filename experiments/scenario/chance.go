package scenario

import (
	"slices"
	"time"

	"lightcone/internal/input/document"
	"lightcone/models/dist"
	"lightcone/sim"
)

// FailsByChance reports whether faults or lost messages come at random, so that a run without any proves nothing about
// the next.
func (s *Scenario) FailsByChance() bool {
	byChance := func(f Fault) bool {
		return varies(f.Up) || varies(f.Down) || f.Every != nil || uncertain(&f.P) || uncertain(&f.Loss)
	}
	if s.Domains.MayFail() || slices.ContainsFunc(s.Faults, byChance) {
		return true
	}
	return s.networkFailsByChance()
}

func (s *Scenario) networkFailsByChance() bool {
	n := s.Network
	return n.losesSomeMessages() || uncertain(n.Duplicate) || n.Reorder != nil || n.Corrupt != nil
}

// Spared reports whether the scenario has random faults, and no fault has struck in the run.
func (o *Outcome) Spared() bool {
	wasInjected := func(e sim.At) bool { return e.Time <= o.Result.Now }
	s := o.Plan.Scenario
	return s.faultsAreRandom() && s.FailsByChance() && !slices.ContainsFunc(o.Plan.Faults, wasInjected)
}

// faultsAreRandom reports whether any fault has a time to failure. The lengths of the intervals that such faults cause
// are a sample of a distribution.
func (s *Scenario) faultsAreRandom() bool {
	return s.Domains.MayFail() || slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Up != nil })
}

// faultsAreMemoryless reports whether outages begin at a constant rate in a run of the given length. That takes
// exponential times to failure, and repairs that are so short that the system soon forgets its state.
func (s *Scenario) faultsAreMemoryless(length time.Duration) bool {
	for _, f := range s.Faults {
		if f.Crews > 0 || !isMemoryless(f.Up, f.Down, length) { // a queue for repairs can take any time to build up
			return false
		}
	}
	if s.Domains.MayFail() {
		for _, level := range s.Domains.Levels {
			if level.Up != nil && !isMemoryless(level.Up, level.Down, length) {
				return false
			}
		}
	}
	return s.faultsAreRandom()
}

// uncertain reports whether a probability is set, and is neither 0 nor 1.
func uncertain(p *document.Probability) bool { return p != nil && *p > 0 && *p < 1 }

// varies reports whether a time is set, and is not constant.
func varies(l *document.Law) bool {
	if l == nil {
		return false
	}
	_, variance := l.Dist.Moments()
	return variance > 0
}

// repairsPerRun is how many times longer than a repair a run must be for its start, with every node up, not to matter.
// That start lowers the number of outages by about the inverse of this factor.
const repairsPerRun = 50

// isMemoryless reports whether a fault strikes at a constant rate, and ends soon enough for a run of the given length.
func isMemoryless(up, down *document.Law, length time.Duration) bool {
	if up == nil || down == nil {
		return false
	}
	_, exponential := up.Dist.(dist.Exponential)
	mean, variance := down.Dist.Moments()
	remaining := (variance + float64(mean*mean)) / (2 * mean) // what is left of a repair in progress, on average
	return exponential && (mean == 0 || repairsPerRun*remaining <= float64(length))
}
