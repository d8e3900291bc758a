// Package retrystorm forwards to the code of the study retry-storm.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/retry-storm.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("retry-storm").
package retrystorm

import (
	study "lightcone/experiments/internal/studies/retry-storm"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }

// Threshold returns the study retry-threshold.
func Threshold(d studies.Declared) scenario.Study { return study.Threshold(d) }
