package raft

import (
	"slices"

	"lightcone/sim"
)

// AppendEntries that arrive out of order.
//
// A busy leader sends messages so close together that any jitter reorders them. A follower that dropped every message
// behind a gap would gain only one or two in each round trip, and under load it might never catch up. Production
// systems leave this to TCP. Here the follower still rejects such a message, since the gap may be a loss, but keeps it
// until the gap is filled. That is as safe as a copy of the message that the network has delayed.

// busyBacklog is the number of entries beyond its commit index from which a follower keeps early messages. With fewer,
// one probe makes up for the dropped ones, so the follower keeps to the plain rules of figure 3.1.
const busyBacklog = 16

// keepEarly keeps a rejected message that starts beyond the end of the log, so that appendEarly can use it once the gap
// is filled. It keeps the latest Window messages, and only under load: with a short backlog, one retransmission by the
// leader makes up for the dropped messages.
func (p *Process) keepEarly(m AppendEntries) {
	isEarly := len(m.Entries) > 0 && m.PrevIndex > p.log.last()
	isBusy := m.last() >= p.commit+busyBacklog
	if !isEarly || !isBusy {
		return
	}
	if len(p.early) == p.cfg.Window {
		p.early = p.early[1:]
	}
	p.early = append(p.early, m)
}

// appendEarly goes through the AppendEntries that arrived ahead of their predecessors (p.early), and appends the entries
// of those that the log has now reached. It returns the index of the last entry appended, or 0 if there is none.
func (p *Process) appendEarly(env *sim.Env) (last Index) {
	for {
		i := slices.IndexFunc(p.early, func(m AppendEntries) bool { return m.PrevIndex <= p.log.last() })
		if i < 0 {
			return last
		}
		m := p.early[i]
		p.early = slices.Delete(p.early, i, i+1)
		// A message that was kept in an earlier term comes from a deposed leader, and must not change the log
		// (TestBusyFollowerKeepsEntriesThatArriveEarly).
		if m.Term == p.term && m.last() > p.log.last() && p.logMatches(m) {
			p.appendEntries(env, m)
			last = m.last()
		}
	}
}

// last returns the index of the message's last entry.
func (m AppendEntries) last() Index { return m.PrevIndex + Index(len(m.Entries)) }
