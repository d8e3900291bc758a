package etcdraft

import (
	"encoding/binary"
	"fmt"
	"slices"

	etcd "go.etcd.io/raft/v3"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// read is a Get that waits for its read index, and then for the state machine to reach that index.
type read struct {
	context string
	index   uint64 // 0 if not known yet
	client  sim.NodeID
	request kv.Request
}

func (p *Process) onRequest(env *sim.Env, from sim.NodeID, q kv.Request) {
	indexed := p.cfg.Reads != ReadLog && q.Op.Kind == kv.Get && !q.Register && !p.readsNeedLog()
	switch {
	case indexed && p.cfg.Reads == ReadStale:
		env.Send(from, kv.Reply{ID: q.ID, Result: p.store.Get(q.Op.Key)})
	case indexed && (p.leads() || p.cfg.FollowerReads && p.state.Lead != etcd.None):
		p.askReadIndex(env, from, q)
	case p.leads():
		p.propose(env, from, q)
	default:
		env.Send(from, kv.Reply{ID: q.ID, Status: kv.NotLeader, Leader: node(p.state.Lead)})
	}
}

// readsNeedLog reports whether the library could give this leader a stale read index, so that reads must go through the log.
func (p *Process) readsNeedLog() bool { return p.leaseIsVoid() || p.soleVoterMayLag() }

// soleVoterMayLag reports whether this server is the only voter, and leads without having committed an entry of its term.
// The library then returns its commit index at once, although a crash may have set that index back.
func (p *Process) soleVoterMayLag() bool {
	if len(p.members.Voters) > 1 || !p.leads() || p.cfg.Reads == ReadStale {
		return false
	}
	term, err := p.log.Term(p.commit)
	return err != nil || term != p.term
}

func (p *Process) propose(env *sim.Env, from sim.NodeID, q kv.Request) {
	c := kv.Command{Token: q.Token, Op: q.Op, Register: q.Register, Time: env.Now(), Client: from, Request: q.ID}
	if err := p.raft.Propose(encode(c)); err != nil {
		env.Send(from, kv.Reply{ID: q.ID, Status: kv.Unavailable})
	}
}

// askReadIndex requests the index at which a Get may be served. raft identifies the request only by its context, so the
// context is unique across nodes and incarnations.
func (p *Process) askReadIndex(env *sim.Env, from sim.NodeID, q kv.Request) {
	p.asked++
	b := newContext(p.id, env.Incarnation(), p.asked)
	p.reads = append(p.reads, read{context: string(b), client: from, request: q})
	p.raft.ReadIndex(b)
}

// newContext returns the context of a node's nth read in an incarnation.
func newContext(id sim.NodeID, life int, n uint64) []byte {
	b := binary.AppendUvarint(nil, uint64(id))
	b = binary.AppendUvarint(b, uint64(life))
	return binary.AppendUvarint(b, n)
}

// contextName describes the read that a context identifies.
func contextName(b []byte) string {
	id, size := binary.Uvarint(b)
	_, more := binary.Uvarint(b[max(size, 0):])
	n, last := binary.Uvarint(b[max(size, 0)+max(more, 0):])
	if size <= 0 || more <= 0 || last <= 0 {
		return fmt.Sprintf("read %x", b)
	}
	return fmt.Sprintf("read %d of n%d", n, id)
}

func (p *Process) onReadState(s etcd.ReadState) {
	for i, r := range slices.Backward(p.reads) { // behind a hung disk, the old reads pile up
		if r.context == string(s.RequestCtx) {
			p.reads[i].index = s.Index
			p.nextReadAt = min(p.nextReadAt, s.Index)
			return
		}
	}
}

// serveReads serves the Gets whose index has been applied.
func (p *Process) serveReads(env *sim.Env) {
	if p.applied < p.nextReadAt {
		return
	}
	p.nextReadAt = p.applied + 1
	waiting := p.reads[:0]
	for _, r := range p.reads {
		if r.index == 0 || r.index > p.applied {
			waiting = append(waiting, r)
			continue
		}
		env.Send(r.client, kv.Reply{ID: r.request.ID, Result: p.store.Get(r.request.Op.Key)})
	}
	p.reads = waiting
}

// refuseReads rejects the Gets that have no index yet, because the leader that was asked is gone.
func (p *Process) refuseReads(env *sim.Env) {
	waiting := p.reads[:0]
	for _, r := range p.reads {
		if r.index != 0 {
			waiting = append(waiting, r)
			continue
		}
		env.Send(r.client, kv.Reply{ID: r.request.ID, Status: kv.Unavailable})
	}
	p.reads = waiting
}
