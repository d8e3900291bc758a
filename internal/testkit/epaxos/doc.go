// Package epaxos is basic Egalitarian Paxos as a key-value store, with ten published bugs that tests can plant. It measures
// how well a hunt finds the bugs of a store without a leader.
//
//	kvtest.Hunt(t, epaxos.Protocol("single-ballot"))
//
// It has dependencies, the fast and the slow path, recovery by explicit prepare, execution by strongly connected components,
// and checkpoints. All commands on one key conflict. It runs on three or five servers, which may crash and recover. It has
// no sessions, and never deletes old records.
//
// The protocol is from Moraru, Andersen and Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013.
package epaxos
