// Package durability forwards to the code of the study durability.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/durability.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("durability").
package durability

import (
	study "lightcone/experiments/internal/studies/durability"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
