package raft

import (
	"time"

	"lightcone/sim"
)

// hasLease reports whether the leader holds a lease: a commit quorum has answered messages sent so recently that none
// of them can have voted for another leader since (§6.4.1). With CheckQuorum, a follower does not vote within ElectionMin of
// hearing from the leader, on its own clock. With clock rates within 1±d, that is at least ElectionMin/(1+d) of true
// time, during which the leader's clock advances by at least ElectionMin*(1-d)/(1+d).
func (p *Process) hasLease(at sim.Local) bool {
	// The target of a transfer gets votes even from servers that hear from this leader, so a transfer voids the lease
	// (the test TestReads/lease/a_lease_ends_with_a_transfer).
	if p.cfg.Reads != ReadLease || p.handover.endsLease() {
		return false
	}
	// quorumValue compares unsigned values, but clock readings may be negative. Adding bias preserves their order.
	const bias = 1 << 63
	const never = 0 // below every reading
	now := uint64(at) + bias
	// The lease starts when the messages were sent, since the followers' timers started no earlier than that.
	start := p.quorumValue(func(id sim.NodeID) uint64 {
		pr := &p.progress[id]
		switch {
		case id == p.id:
			return now
		case pr.round == 0: // the server has not answered in this term
			return never
		}
		return uint64(pr.sent) + bias // when the leader sent the latest message that this server answered
	})
	return start != never && time.Duration(now-start) < p.leaseDuration()
}

// leaseForbidsVote reports whether an earlier leader's lease may rely on this server not voting for a candidate of its
// current term. Ignoring the requests of later terms is not enough: a late reply can tell this server the candidate's
// term just after it has renewed the lease (§6.4.1; the planted bug VoteDuringLease).
func (p *Process) leaseForbidsVote(env *sim.Env, candidate sim.NodeID, m RequestVote) bool {
	if p.cfg.Reads != ReadLease || p.cfg.Bug == VoteDuringLease {
		return false
	}
	if m.Transfer { // the leader gave up its lease before it asked for this election
		return false
	}
	isRepeated := p.vote == candidate
	isDecided := p.leader != sim.Nobody // this term has its leader, so the vote elects nobody
	return !isRepeated && !isDecided && p.hasRecentLeader(env)
}

const million = 1_000_000

// leaseDuration returns how long a lease lasts on the leader's clock: ElectionMin*(1-d)/(1+d) for the drift bound d,
// less LeaseMargin. Without the allowance for drift, a leader with a slow clock would still serve reads after followers
// with fast clocks have elected another (§6.4.1; the planted bug LeaseWithoutMargin).
func (p *Process) leaseDuration() (d time.Duration) {
	if p.cfg.Bug == LeaseWithoutMargin {
		return p.cfg.ElectionMin
	}
	// The allowance is ElectionMin*2d/(1+d). That product can overflow, so ElectionMin is divided first.
	drift := time.Duration(p.cfg.DriftBound) // in parts per million
	quotient := p.cfg.ElectionMin / (million + drift)
	remainder := p.cfg.ElectionMin % (million + drift)
	allowance := quotient*2*drift + remainder*2*drift/(million+drift) + 1 // 1 ns more, since the division rounds down
	return p.cfg.ElectionMin - allowance - p.cfg.LeaseMargin
}
