// Package failover forwards to the code of the study failover.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/failover.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("failover").
package failover

import (
	study "lightcone/experiments/internal/studies/failover"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
