// Package experiments is the catalog of built-in protocols and studies.
//
// Catalog holds all studies and all protocols, and opens each by name:
//
//	s, study, err := experiments.Catalog().Open("raft-wan", "network.loss=0.1")
//
// README.md has a map of the studies.
package experiments
