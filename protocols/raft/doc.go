// Package raft implements the complete Raft consensus algorithm as described in Ongaro's dissertation. The servers
// elect a leader, the leader orders client commands in a replicated log, and each server applies the log to a key-value
// store.
//
// A server is a Process. To build a cluster, pass a factory and a number of nodes to the simulator. Servers respond to
// a kv.Request from any node:
//
//	servers, err := raft.Factory(raft.Config{Servers: 5, PreVote: true, CheckQuorum: true})
//	...
//	config := sim.Config{Nodes: 5, New: servers, Properties: consensus.Properties(5)}
//
// To replicate a state machine of your own in place of the store, embed a [Server] in your process.
//
// The files follow the sections of the dissertation:
//
//	3.3-3.4, 3.6.1   elections, terms, the election restriction   raft.go, election.go, quorum.go
//	3.5              log replication and follower progress        replication_*.go, log.go
//	3.6.2            committing and applying entries              commitment.go
//	3.8              persistent state and restarts                storage.go, storage_recovery.go
//	3.10             leadership transfer                          election_transfer.go
//	4                membership: one at a time, joint, learners   membership.go, membership_configuration.go
//	5                snapshots and log compaction                 snapshot.go, snapshot_install.go
//	6.1-6.3          clients and their sessions                   client.go, and the store of package kv
//	6.4              reads without the log, leases                read.go, read_lease.go, read_follower.go
//	9.6, 6.2         Pre-Vote and CheckQuorum                     election.go
//	10.2             pipelining, batching, parallel writes        replication_leader.go, replication_reorder.go, storage.go
//	-                the user's own state machine                 statemachine.go, statemachine_server.go
//
// Files whose names start with bugs, declare, format, inspect or measure are not part of the algorithm.
//
// The scripts in testdata are worked examples. Each has a few commands and a transcript of what the servers then do.
//
// # Optional mechanisms
//
// Some mechanisms mask the failures that others prevent, so each can be turned off: the empty entry at the start of a
// term (Config.NoEntryAtTermStart), batching (MaxBatch 1), pipelining (Window 1), Pre-Vote and CheckQuorum. Config.Bug
// plants one of the implementation bugs listed under Bug.
//
// # Flexible quorums
//
// Config.ElectionQuorum and Config.CommitQuorum replace the majorities, as in Flexible Paxos. A smaller commit quorum
// waits for fewer followers, and needs a larger election quorum. A leader then outlasts more failures of its followers,
// but fewer servers may be down when it fails. Every kind of read stays as safe as with majorities. The membership is fixed.
//
// # Batching
//
// A leader has at most Config.Window messages in flight to each follower, and as many records in flight to its own
// disk. Further entries wait, and then share a message or a record. A disk that does one sync at a time therefore has a
// bounded backlog at any request rate. The leader counts its own copy of an entry only once that copy is durable.
//
// # Assumptions
//
// Servers crash and recover with their durable state. Writes become durable in order, and a crash may lose, keep or
// tear any write that is not yet durable. Messages may be lost, duplicated, delayed and reordered: each RPC is a
// request message and a reply message, and neither is assumed to arrive. Safety needs nothing else. In particular it
// does not depend on clocks, except that ReadLease needs every clock's rate to be within DriftBound of true time.
// Timeouts run on each server's own clock. A stable leader emerges if messages take much less time than ElectionMin
// (§3.9).
//
// The promotion of a learner has a gap in liveness, as it has under the rules of chapter 4. Suppose that only a deposed
// leader has the promotion, and that the next leader's entries reach only the learner before that leader fails. The deposed
// leader then needs the vote of the learner, whose log is newer. The learner does not know of its promotion, and never
// campaigns. If the other voters need the deposed leader's vote, nobody is elected until the failed server returns.
//
// A command takes effect only once if the client sends a token, which holds a session and a serial number. Without a
// token, a request that is delivered twice is executed twice.
//
// # Invariants
//
// Package consensus checks the invariants of figure 3.2, and others, from outside the servers. A Process implements
// consensus.Node. With ReadLease, [Properties] adds the invariant that no server holds a lease while a later term has a
// leader.
//
// # Not modeled
//
// A lost RequestVote is not resent within its term; the next election takes its place. A follower does not combine the
// entries of several messages in one write. A leader replies to a client from memory once the entry is committed, and
// forgets clients that it can no longer answer. Witnesses and lease transfer are not implemented.
//
// # References
//
//   - Diego Ongaro, Consensus: Bridging Theory and Practice, PhD dissertation, Stanford 2014. Sections and figures
//     cited without a source refer to it.
//   - Diego Ongaro, John Ousterhout, In Search of an Understandable Consensus Algorithm, USENIX ATC 2014.
//   - Diego Ongaro, Bug in single-server membership changes, raft-dev mailing list, 10 July 2015.
//   - Heidi Howard, Dahlia Malkhi, Alexander Spiegelman, Flexible Paxos: Quorum Intersection Revisited, OPODIS 2016.
//   - Heidi Howard, Ittai Abraham, Raft does not Guarantee Liveness in the face of Network Faults, 2020: why PreVote
//     and CheckQuorum go together.
//   - go.etcd.io/raft: the states probe, replicate and snapshot.
package raft
