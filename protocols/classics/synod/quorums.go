package synod

import (
	"cmp"
	"errors"
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Quorum is the number of acceptors that must answer in one phase. 0 means a majority.
//
// Paxos is safe if every quorum of phase 1 intersects every quorum of phase 2, that is, if the two sizes add up to more
// than the number of nodes (H. Howard, D. Malkhi and A. Spiegelman, Flexible Paxos, OPODIS 2016).
type Quorum int

// Of returns the quorum's size in a cluster.
func (q Quorum) Of(nodes int) int { return cmp.Or(int(q), nodes/2+1) }

// Noun returns "majority" or "quorum", for a sentence.
func (q Quorum) Noun() string {
	if q == 0 {
		return "majority"
	}
	return "quorum"
}

// Acknowledge sends an acceptor's answer in phase 2, of which q is the quorum.
//
// A proposer normally counts its own vote at once: the other votes that it needs come later than its disk write. In a
// quorum of one there are no others, so the vote goes in a message, which waits for the disk.
func (q Quorum) Acknowledge(env *sim.Env, acceptor sim.Process, proposer sim.NodeID, accepted sim.Message) {
	if q == 1 {
		env.Send(proposer, accepted)
		return
	}
	kit.Tell(env, acceptor, proposer, accepted)
}

// The keys of the parameters.
const (
	phase1Key = "phase-1-quorum"
	phase2Key = "phase-2-quorum"
)

// CheckQuorums returns an error for a quorum that the cluster cannot form. Quorums that need not intersect get only a
// warning, so that a hunt can show what goes wrong.
func CheckQuorums(phase1, phase2 Quorum, nodes int) ([]declare.Warning, error) {
	if err := errors.Join(phase1.check(phase1Key, nodes), phase2.check(phase2Key, nodes)); err != nil {
		return nil, err
	}
	sizes := declare.QuorumSizes{Election: int(phase1), Commit: int(phase2)}
	if sizes.Intersect(nodes) {
		return nil, nil
	}
	// A run shows only the warnings about parameters that its scenario sets.
	key := phase2Key
	if phase2 == 0 {
		key = phase1Key
	}
	text := fmt.Sprintf("is too small: quorums of %d in phase 1 and %d in phase 2 need not intersect, so two values can be chosen; make their sum at least %d",
		phase1.Of(nodes), phase2.Of(nodes), nodes+1)
	return []declare.Warning{{Param: key, Text: text}}, nil
}

func (q Quorum) check(key string, nodes int) error {
	if q < 0 || int(q) > nodes {
		return fmt.Errorf("protocols: %s is %d, want at most the %d nodes, or 0 for a majority", key, q, nodes)
	}
	return nil
}
