// Package synod holds what packages paxos and multipaxos share: ballots, quorums, the ledger that an acceptor keeps on
// disk, and a check that determines from the ledgers which values are chosen, whether or not any process knows.
package synod
