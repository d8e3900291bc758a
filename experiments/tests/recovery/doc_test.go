// Package recovery holds the test that the built-in protocols carry an ordinary load at the textbook's cost, and recover
// from the faults that they tolerate. "make recovery" runs it in full.
//
// The test draws settings at random, and needs no expected numbers. It compares a run with the textbook's counts of
// message delays and messages, with the same run without the fault, with a lighter load, and with etcd's Raft.
//
// The stores also get gray failures: a slow or full disk, a slow processor or a slow link. Further tests check that
// the figures of their starters describe the store, and not our defaults.
package recovery
