// Package paxos is single-decree Paxos in a known misreading of "Paxos Made Simple".
//
// # The bug
//
// An acceptor accepts any proposal that its promise allows, and leaves the promise as it was. An acceptor that missed a
// proposal's Prepare can therefore accept that proposal, and then replace it with an older one. A chosen value is
// forgotten, and a second value can be chosen. With Params.Fix, accepting a proposal also raises the promise.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. Any node may crash and restart, but writes must not be torn.
// Safety does not depend on clocks. There are at most 10 nodes. A distinguished proposer and separate learners are not
// modeled.
//
// # References
//
//   - L. Lamport, Paxos Made Simple, 2001.
//   - M. Brooker, The Bug in Paxos Made Simple: a blog post on the misreading.
//   - MIT 6.824, Paxos pseudocode, 2015, nil.csail.mit.edu/6.824/2015/notes/paxos-code.html: line 20 is the fix.
package paxos
