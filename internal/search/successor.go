package search

import "slices"

// ForAnotherRun returns the record for another run with the same failure, ready for [Search.Measure]. It keeps what the hunt
// has shown, and drops the rates that belong to the old run.
func (r Recurrence) ForAnotherRun() *Recurrence {
	r.Rates = slices.DeleteFunc(slices.Clone(r.Rates), func(rate Rate) bool { return rate.Step != WholeHunt })
	return &r
}
