// Package availabilityraft forwards to the code of the study availability-raft.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/availability-raft.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("availability-raft").
package availabilityraft

import (
	study "lightcone/experiments/internal/studies/availability-raft"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }

// The argument and the results of CompareAvailability.
type (
	Comparison = study.Comparison
	Forced     = study.Forced
	GapTerm    = study.GapTerm
	Pair       = study.Pair
	Replicated = study.Replicated
	Way        = study.Way
)

// CompareAvailability evaluates a system in four ways, and explains their differences.
func CompareAvailability(d Replicated, seed uint64) (*Comparison, error) {
	return study.CompareAvailability(d, seed)
}
