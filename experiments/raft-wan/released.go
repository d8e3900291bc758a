// Package raftwan forwards to the code of the study raft-wan.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/protocols/raft-wan.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("raft-wan").
package raftwan

import (
	study "lightcone/experiments/internal/studies/raft-wan"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
