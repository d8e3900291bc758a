package reliability

import (
	"errors"
	"fmt"
)

// Leader is a Markov model of leader-based replication (Raft, Multi-Paxos, Viewstamped Replication). The system serves
// while a majority of the nodes is up and one of them is the leader. When the leader fails, or when a majority is
// restored, detection and election take an exponential time with mean Failover. A leader that loses its majority steps
// down. Times are in hours, or any consistent unit.
//
// The model omits partitions, elections that fail for reasons other than node failures, and catching up after a
// restart. As with Repairable, the methods require a value that passes Validate.
type Leader struct {
	Nodes    int
	MTTF     float64 // per node
	MTTR     float64 // per node
	Failover float64 // mean time without a leader; 0 for instant failover
	Crews    int     // number of nodes that can be repaired at once; 0 means all
}

// Validate reports all invalid fields.
func (l Leader) Validate() error {
	var errs []error
	if err := l.nodes().Validate(); err != nil {
		errs = append(errs, fmt.Errorf("reliability: Leader: its nodes: %w", err))
	}
	if l.Failover != 0 && !isTime(l.Failover) {
		errs = append(errs, fmt.Errorf("reliability: Leader.Failover is %v, want hours, at least 0", l.Failover))
	}
	return errors.Join(errs...)
}

// nodes returns the same system without a leader, which only needs a majority.
func (l Leader) nodes() Repairable {
	return Repairable{Parts: l.Nodes, Need: l.Nodes/2 + 1, MTTF: l.MTTF, MTTR: l.MTTR, Crews: l.Crews}
}

// Chain returns the Markov chain. In state j, j nodes are down, and there is a leader if a majority is up. In state
// Nodes+1+j, j nodes are down and a majority is up, but there is no leader.
func (l Leader) Chain() (*Chain, error) {
	if err := l.Validate(); err != nil {
		return nil, err
	}
	r := l.nodes()
	c, err := r.Chain()
	if err != nil || l.Failover == 0 {
		return c, err
	}
	return r.interrupted(interruption{
		name:        "no leader",
		mean:        l.Failover,
		afterOutage: true,
		harmless:    func(down int) float64 { return float64(l.Nodes-down-1) / l.MTTF },
		harmful:     func(int) float64 { return 1 / l.MTTF },
	}), nil
}

// Serves reports whether the system serves in a state of Chain.
func (l Leader) Serves(state int) bool { return state <= l.nodes().spare() }

// steady returns the steady-state probabilities of having no majority, and of having a majority but no leader.
func (l Leader) steady() (quorum, failover float64) {
	c, err := l.Chain()
	if err != nil {
		panic(err)
	}
	p, err := c.Steady()
	if err != nil {
		panic(err)
	}
	for s := len(p) - 1; s >= 0; s-- {
		switch {
		case l.Serves(s):
		case s <= l.Nodes:
			quorum += p[s]
		default:
			failover += p[s]
		}
	}
	return quorum, failover
}

// Unavailability returns the fraction of time that the system does not serve: QuorumTerm plus FailoverTerm.
func (l Leader) Unavailability() float64 {
	quorum, failover := l.steady()
	return quorum + failover
}

// QuorumTerm returns the fraction of time without a majority.
func (l Leader) QuorumTerm() float64 {
	quorum, _ := l.steady()
	return quorum
}

// FailoverTerm returns the fraction of time with a majority but no leader. Adding nodes does not reduce it.
func (l Leader) FailoverTerm() float64 {
	_, failover := l.steady()
	return failover
}

// Evaluate returns the system's steady-state metrics.
func (l Leader) Evaluate() (Result, error) { return steadyMetrics(l.Chain, l.Serves) }

// MajorityFormula returns the unavailability by the textbook formula, which ignores the leader: the fraction of time
// without a majority.
func (l Leader) MajorityFormula() float64 { return l.nodes().Unavailability() }

// Failovers returns the number of failovers that begin per hour: f = P(up > m)/MTTF + P(up = m-1)·(repair rate), where
// m is a majority. If the leader fails while exactly m nodes are up, the majority is lost instead.
func (l Leader) Failovers() float64 {
	r := l.nodes()
	p, f := r.Distribution(), 0.
	for j := r.spare() - 1; j >= 0; j-- {
		f += p[j] / l.MTTF
	}
	return f + float64(p[r.spare()+1]*r.mending(r.spare()+1))
}

// Composite returns MajorityFormula + Failovers·Failover. It exceeds Unavailability because it counts a failover in
// full even if another node's failure cuts it short.
func (l Leader) Composite() float64 {
	return l.MajorityFormula() + float64(l.Failovers()*l.Failover)
}

// FirstOrder returns MajorityFormula + Failover/MTTF, the rule of thumb for nodes that are mostly up.
func (l Leader) FirstOrder() float64 { return l.MajorityFormula() + l.Failover/l.MTTF }
