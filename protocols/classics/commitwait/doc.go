// Package commitwait implements the commit wait of J. Corbett and others, Spanner: Google's globally-distributed database,
// OSDI 2012, section 4.1.2.
//
// Model: node 0 is a client, and the other nodes are servers. The client sends one transaction at a time, each to the next
// server. A server knows only that true time is within an uncertainty ε of its wall clock. It stamps a transaction with the
// latest time that it may be, and replies once that time has certainly passed, which takes 2ε.
//
// Assumptions: every wall clock is within ε of true time. Any node may pause, crash and recover. Messages may be lost,
// duplicated and delayed.
//
// Guarantees: a transaction that starts after another has ended gets a later timestamp (external consistency), although the
// servers never talk to each other.
//
// Not modeled: the data, locks and two-phase commit; replication, which Spanner overlaps with the wait; and an uncertainty that
// grows between two synchronizations.
package commitwait
