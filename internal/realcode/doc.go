// Package realcode groups the ways to run code that was not written for lightcone: a module's own Go tests, whole Go programs,
// and Maelstrom's nodes. Each folder turns such a run into verdicts and metrics. The simulated kernel that they share is in
// internal/host.
package realcode
