// Package prevote is Raft's leader election with PreVote, on five nodes.
//
// # The bug
//
// A node refuses its pre-vote while it hears from a leader. A leader that reaches only one follower can commit nothing, yet
// keeps that follower from helping to elect another. If a further node has failed, the connected majority needs that follower,
// and never gets a leader. With Params.CheckQuorum, a leader steps down when it does not hear from a majority.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. Nodes may crash and restart, but writes must not be torn. Liveness
// requires a majority that is up and connected. The log is not modeled: a heartbeat that a majority acknowledges stands for
// a commit.
//
// # References
//
//   - H. Howard, I. Abraham, Raft does not Guarantee Liveness in the face of Network Faults, Decentralized Thoughts, 2020.
package prevote
