package monitor

import (
	"slices"

	"lightcone/sim"
)

// The invariants of elections.
const (
	TermsGrow      = "terms never go back"
	OneVote        = "one vote per term"
	VoteRequested  = "a vote answers a request"
	LeaderMajority = "a leader has a majority"
)

// ElectionInvariants returns the invariants that Elections reports.
func ElectionInvariants() []string {
	return []string{TermsGrow, OneVote, VoteRequested, LeaderMajority}
}

// Ballot is a server's term and its vote in that term.
type Ballot struct {
	Term     int
	VotedFor sim.NodeID // or sim.Nobody
}

// member is a server in one term.
type member struct {
	id   sim.NodeID
	term int
}

// heardTerm is the term of a leader whose message has arrived at some time.
type heardTerm struct {
	term int
	at   sim.Time
}

// Elections checks Raft's elections, given the messages that servers send and receive.
type Elections struct {
	found    *Findings
	terms    [Servers]int            // the latest term that each server is known to have been in, apart from heard
	heard    [Servers]heardTerm      // the latest arrival at each server, which a crash may still undo
	votes    map[member]sim.NodeID   // by voter
	requests map[member][]sim.NodeID // by voter: the candidates whose requests have arrived
	backers  map[member][]sim.NodeID // by candidate: itself, and the voters whose votes have arrived
	leader   member                  // of the latest term that had one
}

// NewElections returns a checker that reports to f.
func NewElections(f *Findings) *Elections {
	return &Elections{found: f, votes: map[member]sim.NodeID{}, requests: map[member][]sim.NodeID{}, backers: map[member][]sim.NodeID{}}
}

// Term returns the latest term that a server is known to have been in.
func (e *Elections) Term(id sim.NodeID) int { return max(e.terms[id], e.heard[id].term) }

// Leader returns the leader of the latest term that had one, or n0 if no term had.
func (e *Elections) Leader() sim.NodeID { return e.leader.id }

// InTerm records that a server has acted in a term.
func (e *Elections) InTerm(id sim.NodeID, term int) {
	if term < e.Term(id) {
		e.found.Violate(TermsGrow, "%v was in term %d, and is in term %d", id, e.Term(id), term)
	}
	e.terms[id] = term
}

// HeardLeader records that a leader's message has arrived, which moves its receiver to the leader's term if that is later.
func (e *Elections) HeardLeader(id sim.NodeID, term int, now sim.Time) {
	e.terms[id] = e.Term(id)
	e.heard[id] = heardTerm{term, now}
}

// Crashed records a crash. One in the middle of a handler may come before the server could persist the term that it has heard.
func (e *Elections) Crashed(id sim.NodeID, now sim.Time) {
	if e.heard[id].at == now {
		e.heard[id] = heardTerm{}
	}
}

// Stood records that a server has requested votes, which implies a vote for itself.
func (e *Elections) Stood(id sim.NodeID, term int) {
	e.vote(id, id, term)
	e.GotVote(id, id, term)
}

// GotRequest records that a request for a vote has arrived.
func (e *Elections) GotRequest(voter, candidate sim.NodeID, term int) {
	add(e.requests, member{voter, term}, candidate)
}

// Voted records that a server has sent its vote, and reports whether that is its first in the term.
func (e *Elections) Voted(voter, candidate sim.NodeID, term int) (first bool) {
	if voter != candidate && !slices.Contains(e.requests[member{voter, term}], candidate) {
		e.found.Violate(VoteRequested, "%v has voted for %v in term %d without having received its RequestVote", voter, candidate, term)
	}
	return e.vote(voter, candidate, term)
}

func (e *Elections) vote(voter, candidate sim.NodeID, term int) (first bool) {
	e.InTerm(voter, term)
	earlier, voted := e.votes[member{voter, term}]
	if voted && earlier != candidate {
		e.found.Violate(OneVote, "%v has voted for %v and for %v in term %d", voter, earlier, candidate, term)
	}
	e.votes[member{voter, term}] = candidate
	return !voted
}

// GotVote records that a vote has arrived.
func (e *Elections) GotVote(candidate, voter sim.NodeID, term int) {
	add(e.backers, member{candidate, term}, voter)
}

// Backers returns the servers whose votes a candidate has received in a term, including itself.
func (e *Elections) Backers(id sim.NodeID, term int) []sim.NodeID { return e.backers[member{id, term}] }

// Won reports whether a server has received the votes of a majority in a term.
func (e *Elections) Won(id sim.NodeID, term int) bool {
	return len(e.backers[member{id, term}]) >= Majority
}

// Led records that a server has acted as a leader. LeaderMajority and OneVote together imply Election Safety, and are
// violated long before a term has two leaders.
func (e *Elections) Led(id sim.NodeID, term int) {
	e.InTerm(id, term)
	if !e.Won(id, term) {
		e.found.Violate(LeaderMajority, "%v acts as the leader of term %d with the votes of %v, want %d votes", id, term, e.backers[member{id, term}], Majority)
	}
	if term >= e.leader.term {
		e.leader = member{id, term}
	}
}

// Keeps checks that a durable ballot includes the server's latest term and the vote that it has sent in that term.
func (e *Elections) Keeps(id sim.NodeID, b Ballot) {
	if b.Term < e.Term(id) {
		e.found.Violate(TermsGrow, "%v was in term %d, but has term %d on its disk", id, e.Term(id), b.Term)
	}
	if whom, voted := e.votes[member{id, b.Term}]; voted && whom != b.VotedFor {
		e.found.Violate(OneVote, "%v has forgotten that it voted for %v in term %d", id, whom, b.Term)
	}
}

func add(sets map[member][]sim.NodeID, m member, id sim.NodeID) {
	if i, ok := slices.BinarySearch(sets[m], id); !ok {
		sets[m] = slices.Insert(sets[m], i, id)
	}
}
