// Package etcdraft runs go.etcd.io/raft, etcd's Raft library, unmodified as a simulated process. It is the reference
// for package raft, which has the same scenarios, properties and metrics.
//
//	cfg := etcdraft.Config{Servers: 3}
//	world, err := sim.New(sim.Config{
//		Nodes:      3,
//		New:        func(id sim.NodeID) sim.Process { return etcdraft.New(id, cfg) },
//		Properties: consensus.Properties(3),
//	})
//
// [Process] drives a RawNode. A timer on the node's own drifting clock calls Tick, and each delivery calls Step. The
// contents of a Ready are dispatched as follows. Messages go to the network as values ([Message]). Entries and hard
// state go to disk as numbered records, and the responses that depend on them (AsyncStorageWrites) are sent once they
// are durable. Committed entries go to the state machine, a kv.Store, which replies to clients. After a crash, the
// process restarts from the newer of two checkpoints and the records after it.
//
// Once a server has 16 syncs of records in flight, further records wait and then share a sync, unless a checkpoint is
// due. A disk that does one sync at a time therefore has a bounded backlog.
//
// A Get goes through the log or uses raft's ReadIndex, either safe or lease-based, at the leader or at any server.
//
// # Leadership transfer
//
// The operation [Transfer] calls RawNode.TransferLeader. The target's election ignores the leader's lease, but the library
// goes on trusting that lease. Once a leader has told a target to campaign, the driver therefore confirms each lease-based
// read through the log, for the rest of the term.
//
// # Snapshots
//
// A snapshot travels in one message, and the leader keeps the entries after it until the follower acknowledges it. raft
// relies on its transport to report a failed transfer. In place of a connection that breaks, the driver sends a probe
// after the snapshot, every two election timeouts. It reports a failure if the follower replies to a probe and has not
// acknowledged the snapshot one election timeout later, or is silent for 400 election timeouts. A slow link or disk
// delays the reply too, and so causes no second snapshot. A snapshot that a probe overtakes by more than an election
// timeout counts as lost.
//
// # Determinism
//
// raft samples its election timeouts from crypto/rand.Reader, a global variable. This package replaces that reader
// once. The replacement gives raft the random stream of the node whose handler is running, and gives all other callers
// the original reader. Because raft cannot say which node is asking, only one handler in one world runs at a time:
// parallel worlds give the same results as they would alone, but wait for each other. raft's logging is silenced, and
// anything that it logs as an error panics.
//
// # Bugs found
//
// With AsyncStorageWrites, a candidate requests votes before its term, its own vote and the end of its log are durable.
// Suppose that it crashes at that moment, campaigns again in the same term, and then receives a delayed vote. That vote
// was granted for a log that it no longer has, so it may become leader without a committed entry. The driver follows
// raft's doc.go; TestAVoteForAFormerLife demonstrates the bug. A transport whose connections end with the process hides
// it.
//
// A worse consequence needs no delayed message. A candidate with a slow disk wins by the votes of the others alone,
// sends entries, and loses its term in a crash; the same servers then elect it for the same term again. It can now
// create a different entry with the same index and term, so servers apply different commands at one index: state
// machine safety is lost. testdata/leads-twice.json, for `lightcone replay`, is a run up to the second election.
// The test in divergence shows the whole failure with the library alone, and protocols/etcdraft/divergence/README.md explains it.
// With [Config.DurableVotes] the driver holds vote requests back until they are durable, which prevents both failures.
//
// Lease-based reads can be stale, even with perfect clocks (etcd-io/raft, issue 166). The library trusts its lease until
// CheckQuorum deposes the leader. That takes up to two election timeouts, but the followers may elect another leader after
// one. So "etcdraft" promises no consistency with [ReadLease], unlike package raft, whose lease has its own end.
//
// With a single voter, the library answers ReadIndex before it has committed an entry of its term. The commit index need not
// be durable, so after a restart a read could miss an acknowledged write. Until such an entry is committed, the driver
// therefore confirms each read through the log.
//
// # Assumptions
//
// Crash-recovery failures, and messages that are lost, duplicated, delayed or reordered. A write in flight at a crash
// is lost, kept or torn, with no other damage. Timeouts are whole numbers of ticks, sampled once per term from
// [ElectionMin, 2 ElectionMin). The first tick comes one to two ticks after the start, so the first timeout is uniform
// over that range for any tick length. Later timeouts start between two ticks and so are shorter by up to one tick.
//
// # Not modeled
//
// Membership changes, although raft supports them: the voters and the learners are fixed. A Process is not a sim.Cloner, because a
// RawNode cannot be copied, so Fork and time travel are unavailable.
//
// # References
//
//   - D. Ongaro, J. Ousterhout, In Search of an Understandable Consensus Algorithm (extended version), 2014.
//   - go.etcd.io/raft/v3 v3.7.0, doc.go (RawNode, AsyncStorageWrites) and raft.go.
package etcdraft
