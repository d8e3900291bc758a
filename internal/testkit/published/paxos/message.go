package paxos

// Proposal is a value V with its proposal number N. An N of 0 means no proposal.
type Proposal struct {
	N int
	V string
}

// Prepare asks an acceptor to accept no more proposals numbered below N (phase 1a).
type Prepare struct{ N int }

// Promise grants a Prepare (phase 1b).
type Promise struct {
	N    int
	Last Proposal // the proposal that the acceptor accepted last
}

// Accept asks an acceptor to accept a proposal (phase 2a).
type Accept Proposal

// Accepted reports that an acceptor has accepted a proposal (phase 2b).
type Accepted Proposal
