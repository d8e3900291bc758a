// Package consensus checks, from outside the nodes, the invariants of protocols that replicate a log through elected
// leaders. Packages raft and etcdraft both use it.
//
// A process exposes its term, vote, log and configuration as a [Node]. [Properties] returns the properties for
// sim.Config:
//
//	cfg.Properties = consensus.Properties(servers)
//
// They are:
//
//   - election safety, leader append-only, log matching, leader completeness and state machine safety: the five
//     properties of Raft, figure 3;
//   - one vote per term: for each server, across restarts;
//   - no going back: a server's term, commit index and applied index never decrease until it crashes;
//   - every quorum holds the committed prefix: on disk, at every step;
//   - configurations intersect: any two that can still elect a leader;
//   - an entry is committed (Sometimes).
//
// [Coverage] lists events that a swarm of runs with faults should reach. [Recovers] requires a leader to commit again
// within a bounded time after the last fault. [FirstElection] and [SplitVote] are protocol-independent models of how
// long an election takes and how often it fails.
//
// # Assumptions
//
// The servers are nodes 0, 1, ..., and every incarnation of each is a Node. A Node truthfully reports its in-memory
// state and which part of it is on disk (Stable, Vote). Byzantine servers are not checked.
//
// # Several groups
//
// The servers may form several replicated groups (sim.GroupMember), each with its own log. The invariants then hold within
// each group, and a configuration must not have a server of another. A Node that names no group joins the only Raft group
// if no process declares a group, and is otherwise in group 0.
//
// [Leadership], [Voters], [State] and [MeasureElection] describe one group. They panic if there are several, unless every
// server is a plain raft.Process.
//
// # How the properties are checked
//
// Each invariant has its own memory (sim.Remembering): who led each term, which entries were ever at each log index,
// and which entry was decided there. After a step, the node that the step touched is read once for all checkers, and
// only if its Version changed. Only the new part of its log is read. A checker runs only if something relevant to its
// property changed. A checker that starts in the middle of a run, as after a fork, knows nothing about entries that are
// only in snapshots by then, and accepts them as they are.
//
// # Not modeled
//
// Client-visible behavior is checked on histories by sim/check, not here: that reads are fresh, that acknowledged
// writes are not lost, and that nothing takes effect twice. Entries that a server applies and compacts within one
// handler are not observed. A change in the middle of a log that leaves its end unchanged is noticed only when the
// server is next elected or applies the entry.
//
// # References
//
//   - D. Ongaro, J. Ousterhout, In Search of an Understandable Consensus Algorithm (extended version), 2014: figure 3,
//     sections 5.2 to 5.4.
//   - D. Ongaro, Consensus: Bridging Theory and Practice, 2014: sections 3.6.3 and 4.1, appendix B (immediately
//     committed entries).
//   - D. Ongaro, Bug in single-server membership changes, raft-dev mailing list, 10 July 2015.
package consensus
