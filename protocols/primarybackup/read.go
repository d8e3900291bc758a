package primarybackup

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// serveStaleRead serves a get from the store, whatever the replica's role.
func (p *Replica) serveStaleRead(env *sim.Env, from sim.NodeID, m kv.Request) {
	if p.isRestoring { // after a restart, the store lacks the entries that follow the snapshot
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.Unavailable})
		return
	}
	env.Send(from, kv.Reply{ID: m.ID, Result: p.store.Get(m.Op.Key)})
}

// maybeEndRestoring lets a restarted replica serve stale reads again, once its store has every committed entry of its
// log. knowsCommit says whether its commit index is up to date. One from a candidate that has restarted too is not, and
// the store would lack keys that this replica has returned before (TestRestartedBackupDoesNotServeAnEmptyStore).
// A message from before the crash can still pass for a current one, if nothing in the log shows its age. Reads then
// go back in time until the next message, which stale reads allow.
func (p *Replica) maybeEndRestoring(knowsCommit bool) {
	if knowsCommit || p.applied == p.log.last() {
		p.isRestoring = false
	}
}

// announceCommit sends the new commit index to the other replicas, if they serve stale reads. before is the previous
// commit index. They would otherwise learn it with the next write or heartbeat, and Ping would decide how stale their
// reads are.
func (p *Replica) announceCommit(env *sim.Env, before uint64) {
	if p.cfg.Reads != Stale {
		return
	}
	for id := range p.peers {
		q := &p.peers[id]
		isStreaming := q.sure
		wasSentNewCommits := q.next > before+1
		needsSnapshot := q.next <= p.log.floor()
		if isStreaming && wasSentNewCommits && !needsSnapshot {
			p.sendEntries(env, sim.NodeID(id), q.next, noEntries)
		}
	}
}

// isLocalRead reports whether a request is a get that the primary answers from its store, without the log.
func (p *Replica) isLocalRead(m kv.Request) bool {
	return p.cfg.Reads == Local && isGet(m)
}

// isGet reports whether a request is a get, and not the registration of a session.
func isGet(m kv.Request) bool { return m.Op.Kind == kv.Get && !m.Register }

// serveLocalRead serves a get from the primary's store.
func (p *Replica) serveLocalRead(env *sim.Env, from sim.NodeID, m kv.Request) {
	// An earlier primary may have acknowledged any entry that this one inherited, so the read would be stale until the
	// store has applied them all (TestNoReadBeforeTheStoreCaughtUp).
	if p.applied < p.lastInherited() {
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.Unavailable})
		return
	}
	env.Send(from, kv.Reply{ID: m.ID, Result: p.store.Get(m.Op.Key)})
}
