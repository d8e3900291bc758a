package paxos

import (
	"fmt"

	"lightcone/sim"
)

// Properties returns the invariants for a world of the given size: only a single value is chosen (section 2.1), and all
// proposers learn the same value.
func (p Params) Properties(nodes int) []sim.Property {
	freshTally := func() sim.Memory { return &tally{acceptors: nodes - p.Proposers, votes: map[Proposal]nodeSet{}} }
	return []sim.Property{
		sim.Remembering("one value chosen", freshTally),
		{Name: "learners agree", Check: learnersAgree},
	}
}

// tally remembers every durable vote of a run, because a vote still counts after its acceptor has overwritten it.
type tally struct {
	acceptors int
	votes     map[Proposal]nodeSet
	chosen    Proposal
}

func (t *tally) Check(v sim.View) error {
	for id := range sim.NodeID(t.acceptors) {
		saved, ok := v.Durable(id, acceptorKey)
		if !ok {
			continue
		}
		if err := t.count(id, saved.(acceptor).last); err != nil {
			return err
		}
	}
	return nil
}

// count records one acceptor's vote, and returns an error if the vote chooses a second value.
func (t *tally) count(voter sim.NodeID, p Proposal) error {
	if p.N == 0 {
		return nil
	}
	voters := t.votes[p]
	voters.add(voter)
	t.votes[p] = voters
	if !voters.majorityOf(t.acceptors) {
		return nil
	}
	if t.chosen.N != 0 && t.chosen.V != p.V {
		return fmt.Errorf("%v and %v are both chosen", t.chosen, p)
	}
	t.chosen = p
	return nil
}

func learnersAgree(v sim.View) error {
	learned := ""
	for id := range sim.NodeID(v.Nodes()) {
		p, ok := v.Process(id).(*proposer)
		if !ok || p.learned == "" {
			continue
		}
		if learned != "" && learned != p.learned {
			return fmt.Errorf("%s and %s are both learned", learned, p.learned)
		}
		learned = p.learned
	}
	return nil
}
