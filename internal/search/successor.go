package search

import "slices"

// ForAnotherRun returns the record for another run with the same failure, ready for [Search.Measure]. It keeps what the hunt
// has shown, and drops the rates that belong to the old run.
func (r *Recurrence) ForAnotherRun() *Recurrence {
	c := r.Clone()
	c.Rates = slices.DeleteFunc(c.Rates, func(rate Rate) bool { return rate.Step != WholeHunt })
	c.OtherRates = slices.DeleteFunc(c.OtherRates, func(rate OtherRate) bool { return rate.Step != WholeHunt })
	return c
}

// Successor returns the record for the run that the recheck has found. A half fix has made the failure rarer, so the old
// rates would let too few runs confirm the next edit.
func (c *Rechecked) Successor(old *Recurrence) *Recurrence {
	r := old.Clone()
	if len(c.Steps) <= 1 { // the exact run has failed, and nothing suggests another rate
		return r
	}
	r.Rates = nil
	r.OtherRates = nil
	for _, step := range c.Steps {
		// The rate of the minimized faults holds only for a run that has those faults.
		kind := step.Now.Step
		if !kind.isWide() && (!kind.isSample() || step.Now.Failed == 0) {
			continue
		}
		r.Rates = append(r.Rates, step.Now)
		for _, other := range c.Others {
			if runs := other.byStep[kind]; runs > 0 {
				r.addOther(kind, other.Identity, runs)
			}
		}
	}
	return r
}
