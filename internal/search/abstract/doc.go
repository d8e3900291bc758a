// Package abstract maps a world's state to a coarse abstract state, so that a search can tell when a run has reached
// something new.
//
//	trail := abstract.NewTrail(servers, nil)
//	cfg.Properties = append(cfg.Properties, trail.Property())
//	// after the run: trail.Visits
//
// An abstract state is a number. The default abstraction works for any protocol. For each node, it captures whether the
// node is down or paused, its role (sim.StatusReporter), whether it reaches a majority or exactly a majority, and its
// process's boolean fields. For each integer field and each slice or map length, it captures whether another node is
// ahead. A protocol can define a better abstraction with [Bits] and [Set].
//
// The default ignores fields behind pointers and in nested structs, messages in flight, and nodes beyond the first 16.
package abstract
