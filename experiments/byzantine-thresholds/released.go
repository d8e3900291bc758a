// Package byzantinethresholds forwards to the code of the study byzantine-thresholds.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/byzantine-thresholds.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("byzantine-thresholds").
package byzantinethresholds

import (
	study "lightcone/experiments/internal/studies/byzantine-thresholds"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
