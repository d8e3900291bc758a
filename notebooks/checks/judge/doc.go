// Package judge grades the two Raft labs. It declares their stages and points (see [Labs]), and checks the lab in
// notebooks/election, in which five servers elect a leader as in Raft. Package raftlog checks notebooks/replication.
//
// [Calm], [Partitions] and [Crashes] each run the servers with many seeds, using the flags and failure reports of
// package simtest. Faults end at a known time. Two seconds later the servers must have one leader, and must keep that
// leader for one second. In Partitions and Crashes, two servers then fail for the rest of the run, and the other three
// must elect a leader and keep it. The two are the leader and a follower, or each of the ten pairs in turn. If these
// seeds pass, simtest.Hunt chooses further faults of the same kinds, and checks the same properties without the deadlines.
//
// The checks use only messages and durable writes. A message is recognized by its type's name and its Term field: a
// RequestVote is its sender's vote for itself, a Vote is a vote for its receiver, and a Heartbeat is a claim to lead.
// Other messages are ignored. A durable value with the fields Term and VotedFor is the server's ballot. Crashes
// checks that each vote is in the ballot when it is sent. For any layout on disk, it also checks that a server that
// restarted at that moment would refuse the term's other candidates.
//
// Clocks are perfect, and persisted state is durable immediately. In the hunt, a crash may interrupt a handler.
//
// A solution runs in the same process as its checks, so this package is no sandbox: code that exits or prints can
// imitate the output of a test.
//
// This package must import no other module, because the election lab has no go.sum.
package judge
