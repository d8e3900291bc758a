// Package clockswan forwards to the code of the study clocks-wan.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/clocks-wan.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("clocks-wan").
package clockswan

import (
	study "lightcone/experiments/internal/studies/clocks-wan"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
