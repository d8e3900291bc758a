// Package detectors forwards to the code of the study detectors.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/detectors.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("detectors").
package detectors

import (
	study "lightcone/experiments/internal/studies/detectors"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }

// Bench is the link and the parameters with which the detectors are tested.
type Bench = study.Bench

// NewBench returns the bench for a scenario.
func NewBench(s *scenario.Scenario) (*Bench, error) { return study.NewBench(s) }
