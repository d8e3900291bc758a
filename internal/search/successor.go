package search

import "slices"

// ForAnotherRun returns the record for another run with the same failure, ready for [Search.Measure]. It keeps what the hunt
// has shown, and drops the rates that belong to the old run.
func (r *Recurrence) ForAnotherRun() *Recurrence {
	c := r.Clone()
	c.Rates = slices.DeleteFunc(c.Rates, func(rate Rate) bool { return rate.Step != WholeHunt })
	return c
}
