package primarybackup

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// serveStaleRead serves a get from the store, whatever the replica's role.
func (p *Replica) serveStaleRead(env *sim.Env, from sim.NodeID, m kv.Request) {
	if p.isRestoring {
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.Unavailable})
		return
	}
	env.Send(from, kv.Reply{ID: m.ID, Result: p.store.Get(m.Op.Key)})
}

// announceCommit tells the other replicas that they may apply entries that they have been sent, now that the commit index has
// passed before. They would otherwise learn it with the next write or heartbeat, and Ping would decide how stale their reads are.
func (p *Replica) announceCommit(env *sim.Env, before uint64) {
	if p.cfg.Reads != Stale {
		return
	}
	for id := range p.peers {
		q := &p.peers[id]
		if q.sure && q.next > max(before+1, p.log.floor()) {
			p.sendEntries(env, sim.NodeID(id), q.next, 0)
		}
	}
}

// isLocalRead reports whether a request is answered from the store.
func (p *Replica) isLocalRead(m kv.Request) bool {
	return p.cfg.Reads == Local && isGet(m)
}

func isGet(m kv.Request) bool { return m.Op.Kind == kv.Get && !m.Register }

// serveLocalRead serves a get from the store, once the store has applied every entry that the primary started with.
func (p *Replica) serveLocalRead(env *sim.Env, from sim.NodeID, m kv.Request) {
	if p.applied < p.took {
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.Unavailable})
		return
	}
	env.Send(from, kv.Reply{ID: m.ID, Result: p.store.Get(m.Op.Key)})
}
