// Package replicaszones forwards to the code of the study replicas-and-zones.
//
// Most programs need not import this package. It keeps a released import path working. The study is in
// experiments/studies/availability/replicas-and-zones.
//
// Deprecated: Use package experiments, and open the study by name: experiments.Catalog().Open("replicas-and-zones").
package replicaszones

import (
	study "lightcone/experiments/internal/studies/replicas-and-zones"
	"lightcone/experiments/scenario"
	"lightcone/experiments/studies"
)

// New returns the study.
func New(d studies.Declared) scenario.Study { return study.New(d) }
