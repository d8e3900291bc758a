package raft

import (
	"time"

	"lightcone/sim"
)

// hasLease reports whether the leader holds a lease: a majority has answered messages sent so recently that none of them
// can have voted for another leader since (§6.4.1). With CheckQuorum, a follower does not vote within ElectionMin of
// hearing from the leader, on its own clock. With clock rates within 1±d, that is at least ElectionMin/(1+d) of true
// time, during which the leader's clock advances by at least ElectionMin*(1-d)/(1+d).
func (p *Process) hasLease(at sim.Local) bool {
	if p.cfg.Reads != ReadLease || p.handover.endsLease() {
		return false
	}
	// quorumValue compares unsigned values, but clock readings may be negative. Adding bias preserves their order.
	const bias = 1 << 63
	const never = 0 // below every reading
	now := uint64(at) + bias
	start := p.quorumValue(func(id sim.NodeID) uint64 {
		pr := &p.progress[id]
		switch {
		case id == p.id:
			return now
		case pr.round == 0:
			return never
		}
		return uint64(pr.sent) + bias
	})
	return start != never && time.Duration(now-start) < p.leaseDuration()
}

const million = 1_000_000

// leaseDuration is how long a lease lasts, on the leader's clock.
func (p *Process) leaseDuration() (d time.Duration) {
	if p.cfg.Bug == LeaseWithoutMargin {
		return p.cfg.ElectionMin
	}
	drift := time.Duration(p.cfg.DriftBound)
	allowance := p.cfg.ElectionMin*2*drift/(million+drift) + 1 // 1 ns more, since the division rounds down
	return p.cfg.ElectionMin - allowance - p.cfg.LeaseMargin
}
