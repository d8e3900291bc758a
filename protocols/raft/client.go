package raft

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Client interaction (chapter 6): routing requests to the leader (§6.2), and commands, which the state machine's
// sessions deduplicate (§6.3). Reads are in read.go.

// onRequest handles a client request. A Get bypasses the log, unless the read mode is ReadLog. For any other request,
// the leader appends a command, and other servers redirect the client.
func (p *Process) onRequest(env *sim.Env, from sim.NodeID, m kv.Request) {
	opensSession := m.Register // such a request has no operation, and must be replicated (§6.3)
	isRead := m.Op.Kind == kv.Get && !opensSession
	bypassesLog := isRead && p.readMode() != ReadLog
	switch {
	case bypassesLog:
		p.onRead(env, from, m)
	case p.role != Leader:
		p.redirect(env, from, m.ID)
	// During a transfer, new entries would keep the target from catching up (§3.10; TestTransfer).
	case p.HandsOver():
		env.Send(from, kv.Reply{ID: m.ID, Status: kv.Unavailable})
	default:
		if r, ok := p.store.Answer(m.Token); ok { // the session has already executed this command, so repeat the result (§6.3)
			env.Send(from, kv.Reply{ID: m.ID, Result: r})
			return
		}
		p.propose(env, kv.Command{Token: m.Token, Op: m.Op, Register: m.Register, Time: env.Now(), Client: from, Request: m.ID})
	}
}

// redirect rejects the client's request with the given ID, and names the leader if it is known. A server never
// redirects a client to itself.
func (p *Process) redirect(env *sim.Env, client sim.NodeID, id uint64) {
	leader := p.leader
	if leader == p.id {
		leader = sim.Nobody
	}
	env.Send(client, kv.Reply{ID: id, Status: kv.NotLeader, Leader: leader})
}

// abandonRequests is called when a leader steps down. It tells clients that the outcome of their pending commands is
// uncertain: the next leader may commit those entries, or overwrite them.
func (p *Process) abandonRequests(env *sim.Env) {
	for i := p.applied + 1; i <= p.log.last(); i++ {
		e := p.log.at(i)
		if c, ok := e.Data.(kv.Command); ok && e.Term == p.term { // the commands of earlier terms came through other leaders
			env.Send(c.Client, kv.Reply{ID: c.Request, Status: kv.Uncertain})
		}
	}
}
