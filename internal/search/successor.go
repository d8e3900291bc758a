package search

import "slices"

// ForAnotherRun returns the record for another run with the same failure, ready for [Search.Measure]. It keeps what the hunt
// has shown, and drops the rates that belong to the old run.
func (r *Recurrence) ForAnotherRun() *Recurrence {
	c := r.Clone()
	c.Rates = slices.DeleteFunc(c.Rates, func(rate Rate) bool { return rate.Step != WholeHunt })
	return c
}

// Successor returns the record for the run that the recheck has found. A half fix has made the failure rarer, so the old
// rates would let too few runs confirm the next edit.
func (c *Rechecked) Successor(old *Recurrence) *Recurrence {
	r := old.Clone()
	var rates []Rate
	for _, step := range c.Steps {
		// The rate of the minimized faults holds only for a run that has those faults.
		if kind := step.Now.Step; kind.isWide() || kind.isSample() && step.Now.Failed > 0 {
			rates = append(rates, step.Now)
		}
	}
	if len(c.Steps) > 1 { // otherwise the exact run has failed, and nothing suggests another rate
		r.Rates = rates
	}
	return r
}
