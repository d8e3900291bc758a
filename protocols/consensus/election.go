package consensus

import (
	"fmt"

	"lightcone/sim"
)

// electionSafety checks that at most one leader is elected in a given term (Raft, figure 3). A server that restarts and
// leads the same term again counts as elected twice.
type electionSafety struct{ leaders map[Term]elected }

type elected struct {
	id          sim.NodeID
	incarnation int
}

func (h *electionSafety) checker(int) func(*change) error { return h.see }

func (h *electionSafety) see(c *change) error {
	if c.node == nil || !c.node.leader {
		return nil
	}
	term := c.node.term
	leader := elected{c.id, c.node.incarnation}
	switch first, ok := h.leaders[term]; {
	case !ok:
		h.leaders[term] = leader
	case first.id != leader.id:
		return fmt.Errorf("%v and %v both lead term %d", first.id, leader.id, term)
	case first != leader:
		return fmt.Errorf("%v leads term %d, which it led before it restarted", leader.id, term)
	}
	return nil
}

// oneVote checks that each server votes for at most one candidate in a given term (Raft, section 5.2), even across
// restarts.
type oneVote struct{ votes map[voteIn]sim.NodeID }

type voteIn struct {
	voter sim.NodeID
	term  Term
}

func (h *oneVote) checker(int) func(*change) error { return h.see }

func (h *oneVote) see(c *change) error {
	if c.node == nil || !c.node.voted {
		return nil
	}
	b := voteIn{c.id, c.node.term}
	if first, ok := h.votes[b]; !ok {
		h.votes[b] = c.node.vote
	} else if first != c.node.vote {
		return fmt.Errorf("%v voted in term %d for %v and then for %v", c.id, b.term, first, c.node.vote)
	}
	return nil
}

// noGoingBack checks that a server's term, commit index and applied index never decrease within an incarnation.
type noGoingBack struct{ servers []knowledge }

// knowledge is the state that must not decrease within an incarnation.
type knowledge struct {
	incarnation        int
	term               Term
	committed, applied Index
}

func (h *noGoingBack) checker(int) func(*change) error { return h.see }

func (h *noGoingBack) see(c *change) error {
	if c.node == nil {
		h.servers[c.id] = knowledge{}
		return nil
	}
	was := h.servers[c.id]
	now := knowledge{c.node.incarnation, c.node.term, c.node.committed, c.node.applied}
	h.servers[c.id] = now
	switch {
	case now.incarnation != was.incarnation:
	case now.term < was.term:
		return fmt.Errorf("%v went from term %d back to %d", c.id, was.term, now.term)
	case now.committed < was.committed:
		return fmt.Errorf("the commit index of %v went back from %d to %d", c.id, was.committed, now.committed)
	case now.applied < was.applied:
		return fmt.Errorf("the applied index of %v went back from %d to %d", c.id, was.applied, now.applied)
	}
	return nil
}
