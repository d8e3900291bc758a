// Package tracereplay forwards to the code of the study trace-replay.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/trace-replay.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("trace-replay").
package tracereplay

import (
	study "lightcone/experiments/internal/studies/trace-replay"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
