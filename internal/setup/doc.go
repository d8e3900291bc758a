// Package setup groups the packages that describe how a run is set up: where its nodes are, which of them vote, what fails at
// random, what each kind of fault does, when timers start, and which of two settings wins. Reading a scenario's YAML belongs
// in experiments/scenario.
package setup
