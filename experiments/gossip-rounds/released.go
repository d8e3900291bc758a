// Package gossiprounds forwards to the code of the study gossip-rounds.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/gossip-rounds.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("gossip-rounds").
package gossiprounds

import (
	study "lightcone/experiments/internal/studies/gossip-rounds"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
