package quorum

import (
	"lightcone/sim"
)

// onHandOff stops waiting for the replicas that have not responded, and uses the next servers in the preference list as
// substitutes. If no server is left, or substitutes do not count toward the quorum, the coordinator stores the write as a
// hint itself.
func (p *Dynamo) onHandOff(env *sim.Env, id uint64) {
	c := p.calls.find(id)
	if c == nil || c.answered && !c.writing {
		return
	}
	if c.writing && p.unsent(c) { // the stamp is not durable yet, so another write could get it after a crash
		c.handOff = env.After(p.cfg.HandOff, handOff{c.id})
		return
	}
	for i := range p.cfg.Quorums.Size() {
		if c.asked.Has(i) && !c.got.Has(i) {
			p.standIn(env, c, p.server(c.span, i))
		}
	}
	if p.cfg.Sloppy {
		c.handOff = env.After(p.cfg.HandOff, handOff{c.id})
	}
}

// unsent reports whether a write is waiting for the disk.
func (p *Dynamo) unsent(c *call) bool {
	return c.batch > p.batch || c.batch == p.batch && p.flushing
}

// standIn contacts the next server that can stand in for a replica.
func (p *Dynamo) standIn(env *sim.Env, c *call, replica sim.NodeID) {
	switch {
	case p.cfg.Sloppy && c.next < p.servers:
		to := p.server(c.span, c.next)
		c.next++
		if c.writing {
			env.Send(to, Write{c.id, c.op.Key, c.versions, replica})
		} else {
			env.Send(to, Read{c.id, c.op.Key, replica})
		}
	case c.writing && replica != p.id:
		if p.store(p.hintPage(replica), c.op.Key, c.versions) {
			p.HintsKept++
		}
	}
}

// onHandoff stores a delivered hint.
func (p *Dynamo) onHandoff(env *sim.Env, from sim.NodeID, m Handoff) {
	p.see(m.Versions)
	page := p.page(p.place(m.Key))
	p.store(page, m.Key, m.Versions)
	p.send(env, page, from, HandoffReply(m))
}

// onHandoffReply drops a hint, unless a newer one has replaced it, and continues the replay.
func (p *Dynamo) onHandoffReply(env *sim.Env, from sim.NodeID, m HandoffReply) {
	p.continueReplay(env, from, m.Key)
	have := p.hinted(m.Key, from)
	if len(have) == 0 || !p.atLeast(m.Versions, have) {
		return
	}
	p.HintsDelivered++
	p.record(event{what: handedOff})
	p.set(p.hintPage(from), m.Key, nil)
}

// collectTombstones deletes tombstones older than Grace. By then the values that they hid must be gone from all
// replicas, hints and messages, or they will reappear.
func (p *Dynamo) collectTombstones(env *sim.Env) {
	for i := range p.ranges * p.leaves {
		for _, e := range p.pages[i].entries {
			if len(e.Versions) == 1 && e.Versions[0].Deleted && env.Wall()-e.Versions[0].Stamp.Time > sim.Local(p.cfg.Grace) {
				p.set(i, e.Key, nil)
				p.Collected++
			}
		}
	}
	env.After(p.cfg.CollectTick, collect{})
}
