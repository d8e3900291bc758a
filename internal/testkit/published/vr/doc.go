// Package vr is Viewstamped Replication Revisited, with two published bugs.
//
// The package has normal operation (section 4.1), view changes (4.2), recovery without a disk (4.3) and state transfer
// (5.2). The primary makes up its own client requests. The client table, checkpoints and reconfiguration are not
// modeled.
//
// # The bugs
//
// State transfer: a replica that hears of a later view truncates its log to its commit number before it has the new
// state. If a view change begins in between, the short log can win, and a committed operation is lost. With
// Params.FixTransfer, the replica keeps its log and its view until the new state arrives.
//
// Recovery: a replica that restarts forgets that it joined a view change, and returns to the old view while its
// DoViewChange is in flight. The old primary then commits an operation that the new view lacks. With
// Params.FixRecovery, a replica persists the view number when it joins a view change.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. Replicas may crash and restart, but writes must not be torn.
// Progress needs a majority of replicas that are neither down nor recovering. Safety does not depend on clocks. The
// number of replicas is odd and at least 3.
//
// # References
//
//   - B. Liskov, J. Cowling, Viewstamped Replication Revisited, MIT-CSAIL-TR-2012-021, 2012.
//   - J. Vanlightly, Paper: VR Revisited - State Transfer (part 3): the bug in state transfer.
//   - Michael, Ports, Sharma and Szekeres, DISC 2017: the bug in recovery.
package vr
