// Package raftlogs describes a Raft cluster whose logs a scenario gives, as an exam question does.
//
// [Parse] reads the logs, and refuses those that Raft cannot produce. The protocol then starts from them, and says which votes
// it would grant. A [Question] combines both into the answer, as a table, as sentences and as a picture.
//
// What is possible follows figure 2 of the Raft paper (Ongaro and Ousterhout, 2014), with a fixed set of servers. In particular,
// a leader need not append an entry of its own term, and a message may carry any number of entries.
package raftlogs
