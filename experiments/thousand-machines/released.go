// Package thousandmachines forwards to the code of the study thousand-machines.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/thousand-machines.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("thousand-machines").
package thousandmachines

import (
	study "lightcone/experiments/internal/studies/thousand-machines"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
