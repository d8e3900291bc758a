package hunted

import "lightcone/sim"

// Series describes the hunts of a store with several numbers of servers, which a test sees as one call.
type Series struct {
	Sizes   []int
	Current int          // the index of the size that is being hunted
	Helpers []sim.NodeID // the servers that hold no data

	// Passes has the report of each hunt that has passed. The caller logs them only if all pass, since they would bury a failure.
	Passes []string
}

// HasSeveral reports whether a series, which may be nil, has more than one size.
func (s *Series) HasSeveral() bool { return s != nil && len(s.Sizes) > 1 }

// IsFurther reports whether a series, which may be nil, is past its usual size.
func (s *Series) IsFurther() bool { return s != nil && s.Current > 0 }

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
