// Package seriesparallel forwards to the code of the study series-parallel.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/series-parallel.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("series-parallel").
package seriesparallel

import (
	study "lightcone/experiments/internal/studies/series-parallel"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
