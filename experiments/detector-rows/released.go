// Package detectorrows forwards to the code of the study detector-rows.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/detector-rows.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("detector-rows").
package detectorrows

import (
	study "lightcone/experiments/internal/studies/detector-rows"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
