package raft

import (
	"slices"

	"lightcone/protocols/internal/fifo"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Reads served by followers (§6.4). The follower asks the leader which index its state machine must reach first.

// followerReads holds a follower's pending reads.
type followerReads struct {
	counter uint32 `summary:"-"`
	list    []followerRead
}

type followerRead struct {
	id      uint64 // ID of the ReadIndexRequest
	client  sim.NodeID
	request uint64 // ID of the client's request
	key     string
	since   sim.Local
	index   Index // must be applied before the read is served
	known   bool  // index is valid
}

// clone returns an independent copy.
func (r followerReads) clone() followerReads {
	r.list = slices.Clone(r.list)
	return r
}

// onFollowerRead asks the leader for a read index. The request ID includes the incarnation, because a reply to a
// request from before a crash would be stale.
func (p *Process) onFollowerRead(env *sim.Env, client sim.NodeID, m kv.Request) {
	p.dropOldFollowerReads(env)
	r := &p.followerReads
	r.counter++
	id := uint64(env.Incarnation())<<32 | uint64(r.counter)
	r.list = append(r.list, followerRead{id: id, client: client, request: m.ID, key: m.Op.Key, since: env.Now()})
	p.send(env, p.leader, ReadIndexRequest{ID: id})
}

// dropOldFollowerReads abandons reads whose ReadIndex request or reply must have been lost.
func (p *Process) dropOldFollowerReads(env *sim.Env) {
	r := &p.followerReads
	for len(r.list) > 0 && env.Now().Sub(r.list[0].since) > p.cfg.ElectionMax {
		env.Send(r.list[0].client, kv.Reply{ID: r.list[0].request, Status: kv.Unavailable})
		r.list = fifo.Drop(r.list, 1)
	}
}

// onReadIndexRequest handles a follower's request like any other read, except that the result is an index.
func (p *Process) onReadIndexRequest(env *sim.Env, from sim.NodeID, m ReadIndexRequest) {
	if p.role != Leader {
		p.send(env, from, ReadIndexReply{ID: m.ID, OK: false})
		return
	}
	p.serveQuery(env, query{from: from, id: m.ID, follower: true})
}

// onReadIndexReply gives a follower's pending read its read index, and serves the read if that index is applied. If the
// server that was asked is no longer the leader, the client is redirected.
func (p *Process) onReadIndexReply(env *sim.Env, m ReadIndexReply) {
	list := p.followerReads.list
	i := slices.IndexFunc(list, func(r followerRead) bool { return r.id == m.ID })
	if i < 0 {
		return // a duplicate, or the read was abandoned
	}
	if !m.OK {
		p.redirect(env, list[i].client, list[i].request)
		p.followerReads.list = slices.Delete(list, i, i+1)
		return
	}
	list[i].index = m.Index
	list[i].known = true
	// A read index is a commit index. If this log has the same entry there, the read need not wait for a heartbeat to
	// say so. An entry with another term is not the committed one (TestFollowerLearnsTheCommitFromTheReadIndex).
	if term, ok := p.log.term(m.Index); ok && term == m.At {
		p.commitTo(env, m.Index)
	}
	p.serveFollowerReads(env)
}

// serveFollowerReads serves the reads whose read index has been applied. An earlier state could miss a write that
// completed before the read began (§6.4).
func (p *Process) serveFollowerReads(env *sim.Env) {
	if len(p.followerReads.list) == 0 {
		return
	}
	p.followerReads.list = slices.DeleteFunc(p.followerReads.list, func(r followerRead) bool {
		hasReadIndex := r.known
		ready := hasReadIndex && r.index <= p.applied
		if ready {
			env.Send(r.client, kv.Reply{ID: r.request, Result: p.store.Get(r.key)})
		}
		return ready
	})
}

// rejectFollowerReads rejects all pending reads. It is called when the server that was asked may no longer be the
// leader.
func (p *Process) rejectFollowerReads(env *sim.Env) {
	for _, r := range p.followerReads.list {
		env.Send(r.client, kv.Reply{ID: r.request, Status: kv.NotLeader, Leader: sim.Nobody})
	}
	p.followerReads.list = nil
}
