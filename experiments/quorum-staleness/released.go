// Package quorumstaleness forwards to the code of the study quorum-staleness.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/quorum-staleness.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("quorum-staleness").
package quorumstaleness

import (
	study "lightcone/experiments/internal/studies/quorum-staleness"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
