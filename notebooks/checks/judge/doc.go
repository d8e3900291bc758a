// Package judge checks the answers to the lab in notebooks/election: five servers that elect a leader as Raft does.
//
// [Calm], [Partitions] and [Crashes] each run the servers over seeds, with the flags and the reports of package simtest. Faults end
// at a known time. Two seconds later the servers must have one leader, and keep that leader for a second.
//
// Clocks are perfect, and what is persisted is durable at once. The judge believes what a [Server] says of its state.
package judge
