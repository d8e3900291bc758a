package hunted

import (
	"slices"

	"lightcone/sim"
)

// Series describes the hunts of a store with several numbers of servers, which a test sees as one call.
type Series struct {
	Sizes   []int
	Current int          // the index of the size that is being hunted
	Helpers []sim.NodeID // the servers that hold no data

	// GoesOn is set by a hunt that lists its failures as known. The list must cover every size.
	GoesOn bool
	// unmatched has the entries of the known failures that no size has matched so far.
	unmatched []string

	// Passes has the report of each hunt that has passed. The caller logs them only if all pass, since they would bury a failure.
	Passes []string
}

// HasSeveral reports whether a series, which may be nil, has more than one size.
func (s *Series) HasSeveral() bool { return s != nil && len(s.Sizes) > 1 }

// IsFurther reports whether a series, which may be nil, is past its usual size.
func (s *Series) IsFurther() bool { return s != nil && s.Current > 0 }

// Unmatched takes the known failures that the current size has not matched. It returns those that no size has matched, or nil before
// the last size. The series may be nil.
func (s *Series) Unmatched(entries []string) []string {
	if !s.HasSeveral() {
		return entries
	}
	if s.Current > 0 {
		entries = slices.DeleteFunc(entries, func(e string) bool { return !slices.Contains(s.unmatched, e) })
	}
	s.unmatched = entries
	if s.Current < len(s.Sizes)-1 {
		return nil
	}
	return entries
}

// Share returns the current size's part of a budget, which is at least 1 unless the budget is 0. The usual size gets three
// quarters, since the rarest bugs show sooner on few servers.
func (s *Series) Share(budget uint64) uint64 {
	if !s.HasSeveral() || budget == 0 {
		return budget
	}
	quarter := budget / 4
	if s.Current == 0 {
		return budget - quarter
	}
	return max(quarter/uint64(len(s.Sizes)-1), 1)
}
