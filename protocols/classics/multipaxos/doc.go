// Package multipaxos implements Multi-Paxos, which chooses a log of commands (L. Lamport, Paxos Made Simple, SIGACT
// News 32(4), 2001, section 3).
//
// Model: each log slot is an instance of Paxos. A new leader runs phase 1 once for all slots, reproposes the values
// that the promises report, and fills gaps with no-ops. After that, a command needs only phase 2, up to alpha slots
// ahead.
//
// The paper leaves leader election and catch-up open. Here n0 is the first candidate, and later any node that hears no
// heartbeat for a random time becomes one. A follower answers a heartbeat with the length of its known log and with its
// own commands that are not yet in the log. The leader queues those commands until slots are free. It resends a
// message only when such an answer shows that the message is more than one heartbeat late.
//
// The parameters phase-1-quorum and phase-2-quorum replace the two majorities, as in package paxos.
//
// Assumptions: nodes crash and recover with their ledgers. Messages may be lost, delayed and duplicated, and the
// network may partition. A disk write is either complete or lost, since a torn one would destroy the ledger.
//
// Guarantees: one value is chosen for each slot. Every command reaches every log once its node and a majority respond
// in time; across a leader change it may appear twice. Phase 1 takes 2(n-1) messages, and each command takes 3(n-1),
// including learning.
package multipaxos
