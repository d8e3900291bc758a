// Package capstudy forwards to the code of the study cap.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/cap.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("cap").
package capstudy

import (
	study "lightcone/experiments/internal/studies/cap"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
