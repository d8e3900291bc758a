// Package backoffcontention forwards to the code of the study backoff-contention.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/backoff-contention.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("backoff-contention").
package backoffcontention

import (
	study "lightcone/experiments/internal/studies/backoff-contention"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
