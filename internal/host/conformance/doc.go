// Package conformance compares the simulated kernel of package clustertest with the real one. It has only tests.
//
// A probe is a function that makes some calls and describes their results. It runs once on the real kernel, in a temporary
// folder and on loopback, and once in a node. The results must be equal, unless docs/reference/simulated-linux.md lists the
// difference.
package conformance
