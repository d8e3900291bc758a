package raft

import (
	"slices"

	"lightcone/sim"
)

// Batches that arrive out of order.
//
// A leader with a backlog sends a window of full batches at once, and any jitter reorders them. A follower that dropped
// every batch behind a gap would gain only one or two in each round trip, and under load it might never catch up.
// Production systems leave this to TCP. Here the follower still rejects such a batch, since the gap may be a loss, but
// keeps it until the gap is filled. That is as safe as a copy of the message that the network has delayed.

// keepEarly keeps a rejected message if it is a full batch beyond the end of the log. A smaller message means that the
// leader has no backlog, so its next probe carries those entries anyway. Without batching, a follower keeps to the rules of
// figure 3.1.
func (p *Process) keepEarly(m AppendEntries) {
	isFullBatch := p.cfg.MaxBatch > 1 && len(m.Entries) == p.cfg.MaxBatch
	if !isFullBatch || m.PrevIndex <= p.log.last() {
		return
	}
	if len(p.early) == p.cfg.Window {
		p.early = p.early[1:]
	}
	p.early = append(p.early, m)
}

// appendEarly appends the kept batches that the log has now reached.
func (p *Process) appendEarly(env *sim.Env, leader sim.NodeID) {
	for {
		i := slices.IndexFunc(p.early, func(m AppendEntries) bool { return m.PrevIndex <= p.log.last() })
		if i < 0 {
			return
		}
		m := p.early[i]
		p.early = slices.Delete(p.early, i, i+1)
		end := m.PrevIndex + Index(len(m.Entries))
		if m.Term == p.term && end > p.log.last() && p.fits(m) {
			p.appendEntries(env, leader, m)
		}
	}
}
