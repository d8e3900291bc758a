// Package checkpointinterval forwards to the code of the study checkpoint-interval.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/checkpoint-interval.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("checkpoint-interval").
package checkpointinterval

import (
	study "lightcone/experiments/internal/studies/checkpoint-interval"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
