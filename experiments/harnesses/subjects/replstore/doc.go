// Package replstore is a small replicated key-value store, with ten planted bugs that measure how well a search finds
// rare failures. It is ordinary Go and imports only the standard library.
//
// The replicas run Raft (Ongaro and Ousterhout, USENIX ATC 2014) over TCP, with a fixed membership. Each has a
// write-ahead log, which it compacts after a snapshot. A replica that lags behind the leader's log gets the snapshot.
// Clients retry, and the replicas recognize a retry by its sequence number.
//
// Without a planted bug, the store guarantees the following under power failures, kills, pauses, partitions, broken
// connections and failed syncs:
//
//   - Operations are linearizable, so a write takes effect at most once.
//   - Replicas that have applied the same log index hold the same values.
//   - A replica can always restart from its disk, and still has every entry that it has applied.
//   - Once the faults end, writes succeed and every replica catches up.
//
// A replica exits after a disk error, and needs a supervisor to restart it. The store does not tolerate a lost disk.
package replstore
