package quorum

import (
	"fmt"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// ABD is a server that implements one atomic register per key, over any quorum system. It uses the algorithm of Attiya,
// Bar-Noy and Dolev (JACM 42(1), 1995), extended to multiple writers by Lynch and Shvartsman (FTCS 1997).
//
// A write queries a read quorum for the latest timestamp, picks a later one, and stores the value and timestamp at a
// write quorum. A read queries a read quorum, takes the latest value, and also stores it at a write quorum before it
// returns (the write-back), so that no later read finds an older value. A single writer already knows the latest
// timestamp and skips the query.
//
// The paper's writers execute their own operations. Here any server coordinates requests from any client, and durably
// remembers which writes it has started, so a retried or duplicated put gets its outcome and does not write twice. A
// client that retries a put at a different server does write twice, unless Home assigns all its writes to one server;
// the other servers then reply NotLeader.
type ABD struct {
	replica
	cfg   ABDConfig
	calls calls[*operation]
	links []link // by server; nil until there is a backlog
}

// singleWriter is the server that coordinates all writes with ABDConfig.SingleWriter.
const singleWriter sim.NodeID = 0

// resend is the timer for retrying the servers that have not responded.
type resend struct{ call uint64 }

// NewABD returns a server. The configuration must be valid.
func NewABD(c ABDConfig) *ABD {
	c = c.withDefaults()
	const hasAntiEntropy = false
	return &ABD{replica: newReplica(c.ring(), rule{bug: c.Bug}, hasAntiEntropy), cfg: c}
}

// Init recovers the state on disk.
func (p *ABD) Init(env *sim.Env) {
	p.beginHandler()
	p.restore(env)
	p.calls.start(env, p.cfg.Bug)
}

// Receive handles a message, and then writes whatever it changed.
func (p *ABD) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	p.beginHandler()
	switch m := m.(type) {
	case kv.Request:
		p.onRequest(env, from, m)
	case Read:
		p.onRead(env, from, m)
	case ReadReply:
		p.noteResponse(env, from, m.Call, queryPhase)
		p.onReadReply(env, from, m)
	case Write:
		p.onWrite(env, from, m)
	case WriteReply:
		p.noteResponse(env, from, m.Call, storePhase)
		p.onWriteReply(env, from, m)
	case flushed: // a message to itself: a batch of disk writes is durable
		p.onFlushed(env, m)
	default:
		panic(fmt.Sprintf("quorum: an ABD received a %T", m))
	}
	p.flush(env)
}

// Timeout handles a timer, and then writes whatever it changed.
func (p *ABD) Timeout(env *sim.Env, tag any) {
	p.beginHandler()
	switch t := tag.(type) {
	case expire:
		p.onExpire(env, t.call)
	case resend:
		p.onResend(env, t.call)
	default:
		panic(fmt.Sprintf("quorum: an ABD has a timeout %T", tag))
	}
	p.flush(env)
}

// coordinatorOf returns the server that must coordinate a client's writes. Without SingleWriter or Home, any server
// may, so it returns this one.
func (p *ABD) coordinatorOf(client sim.NodeID) sim.NodeID {
	switch {
	case p.cfg.SingleWriter:
		return singleWriter
	case p.cfg.Home:
		return client % sim.NodeID(p.servers)
	}
	return p.id
}

// onRequest coordinates a get or a put. A register supports nothing else: append, compare-and-swap, and a delete that
// reports whether the key existed can each solve two-process consensus, which registers cannot (Herlihy, TOPLAS 13(1),
// 1991). Sessions are unsupported because every server would have to know them.
func (p *ABD) onRequest(env *sim.Env, client sim.NodeID, m kv.Request) {
	isSupported := m.Op.Kind == kv.Get || m.Op.Kind == kv.Put
	writer := p.coordinatorOf(client)
	switch {
	case usesSession(m) || !isSupported:
		p.refuse(env, client, m.ID)
	case m.Op.Kind == kv.Put && writer != p.id:
		env.Send(client, kv.Reply{ID: m.ID, Status: kv.NotLeader, Leader: writer})
	case m.Op.Kind == kv.Put && p.isPutInFlight(client, m.ID): // a duplicate; the first copy will be answered
	case m.Op.Kind == kv.Put && p.issue.begun.has(client, m.ID):
		p.onRetry(env, client, m)
	default:
		p.start(env, client, m)
	}
}

// onRetry handles a put that was stamped before, and is not in flight. A new timestamp could undo a later write
// (TestABDIsLinearizable), so an unfinished put repeats only its store phase, with the timestamp that it has.
func (p *ABD) onRetry(env *sim.Env, client sim.NodeID, m kv.Request) {
	w, isListed := p.issue.begun.lookup(client, m.ID)
	switch {
	case !isListed: // its client has ended it long ago
		p.Uncertain++
		env.Send(client, kv.Reply{ID: m.ID, Status: kv.Uncertain})
	case w.Acknowledged:
		env.Send(client, w.reply())
	default:
		o := p.newOperation(env, client, m)
		o.best = w.Versions
		p.beginStorePhase(env, o)
	}
}

// refuse replies Unavailable to a request that registers do not support.
func (p *ABD) refuse(env *sim.Env, client sim.NodeID, request uint64) {
	p.Unavailable++
	env.Send(client, kv.Reply{ID: request, Status: kv.Unavailable})
}

// isPutInFlight reports whether this server is coordinating a client's put with the given request ID.
func (p *ABD) isPutInFlight(client sim.NodeID, request uint64) bool {
	return slices.ContainsFunc(p.calls.open, func(o *operation) bool {
		return o.client == client && o.request == request && o.op.Kind == kv.Put
	})
}

// newOperation starts to coordinate a client's request, with the timers for giving up and for resending.
func (p *ABD) newOperation(env *sim.Env, client sim.NodeID, m kv.Request) *operation {
	o := &operation{id: p.calls.next(), client: client, request: m.ID, window: m.Window, op: m.Op}
	o.timer = env.After(p.cfg.Timeout, expire{o.id})
	if p.cfg.Resend > 0 {
		o.again = env.After(p.cfg.Resend, resend{o.id})
	}
	p.calls.add(o)
	return o
}

// start begins an operation with its query phase. A single writer's put skips the query, since the writer knows the
// latest timestamp. With several writers, a put that skipped it could get an earlier timestamp than a completed write,
// and be lost (the planted bug NoQuery).
func (p *ABD) start(env *sim.Env, client sim.NodeID, m kv.Request) {
	o := p.newOperation(env, client, m)
	if o.writes() {
		p.record(event{what: writeBegan, call: o.id, key: o.op.Key}) // for the property checks
	}
	if o.writes() && (p.cfg.SingleWriter || p.cfg.Bug == NoQuery) {
		p.stampAndStore(env, o)
		return
	}
	p.record(event{what: queryBegan, call: o.id, key: o.op.Key})
	p.beginPhase(env, o)
}

// beginPhase sends the request of an operation's current phase to the servers.
func (p *ABD) beginPhase(env *sim.Env, o *operation) {
	p.noteRequestsSent(env, o, firstCopy)
	p.sendRequestsExcept(env, o, o.got)
}

// sendRequestsExcept sends the current phase's request to all servers but the skipped ones: a Read in the query phase,
// and a Write of the operation's version (best) in the store phase.
func (p *ABD) sendRequestsExcept(env *sim.Env, o *operation, skipped Set) {
	for i := range p.servers {
		to := sim.NodeID(i)
		switch {
		case skipped.Has(i): // nothing to send
		case o.storing && o.writes():
			// A new timestamp must be durable before it leaves. Otherwise this server could crash, and then issue it
			// again for another value. issuePage stands for the disk record that has the last timestamp.
			p.sendWhenDurable(env, issuePage, to, Write{o.id, o.op.Key, o.best, to})
		case o.storing: // a write-back, which issues no timestamp
			env.Send(to, Write{o.id, o.op.Key, o.best, to})
		default:
			env.Send(to, Read{o.id, o.op.Key, to})
		}
	}
}

// onReadReply counts a response to a query, and keeps the latest version so far (best). A read quorum of responses ends
// the first phase: a put goes on to store its value, and a get writes back or returns what it found.
func (p *ABD) onReadReply(env *sim.Env, from sim.NodeID, m ReadReply) {
	o := p.calls.find(m.Call)
	if o == nil || o.storing {
		return
	}
	o.got = o.got.With(int(from))
	o.best = p.merge(o.best, m.Versions)
	// Only a full read quorum is sure to intersect the quorum of the last write (the planted bug ReadQuorumShort).
	enough := p.cfg.Quorums.Read(o.got)
	if p.cfg.Bug == ReadQuorumShort {
		enough = enough || p.cfg.Quorums.Read(o.got.withOneMore(p.servers))
	}
	if !enough {
		return
	}
	p.record(event{what: queryDone, call: o.id, key: o.op.Key, versions: o.best})
	wasWritten := len(o.best) > 0 // otherwise there is nothing to write back
	switch {
	case o.writes():
		p.stampAndStore(env, o)
	case p.cfg.WriteBack && p.cfg.Bug != NoWriteBack && wasWritten:
		// The write-back. The value may be on only a few servers, and a later read could miss it and return an older
		// one (the planted bug NoWriteBack).
		p.beginStorePhase(env, o)
	default:
		p.complete(env, o)
	}
}

// stampAndStore gives a put's value a timestamp later than any that the query found (best) or that this server has
// issued, and begins the store phase. It adds the timestamp and the request to the coordinator's durable record
// (issue), which is written at the end of the handler.
func (p *ABD) stampAndStore(env *sim.Env, o *operation) {
	latest := p.issue.stamp.Count
	// The query saw every completed write, so a higher count orders this write after them (TestABDWrite).
	if len(o.best) > 0 {
		latest = max(latest, o.best[0].Stamp.Count)
	}
	p.issue.stamp = Stamp{Count: latest + 1, Writer: p.id}
	o.best = []Version{{Value: o.op.Value, Stamp: p.issue.stamp}}
	p.issue.begun = p.issue.begun.with(o.client, begunWrite{ID: o.request, Versions: o.best}, o.window)
	p.issue.dirty = true
	p.beginStorePhase(env, o)
}

// beginStorePhase begins an operation's second phase, which stores its version at a write quorum.
func (p *ABD) beginStorePhase(env *sim.Env, o *operation) {
	o.storing = true
	o.got = 0 // no server has responded in this phase yet
	p.beginPhase(env, o)
}

// onWriteReply counts an acknowledgment in an operation's store phase. A write quorum of them ends the operation.
func (p *ABD) onWriteReply(env *sim.Env, from sim.NodeID, m WriteReply) {
	o := p.calls.find(m.Call)
	if o == nil || !o.storing {
		return
	}
	o.got = o.got.With(int(from))
	// With less than a write quorum, a later read quorum could miss the value (the planted bug AckEarly).
	enough := p.cfg.Quorums.Write(o.got)
	if p.cfg.Bug == AckEarly {
		enough = enough || p.cfg.Quorums.Write(o.got.withOneMore(p.servers))
	}
	if enough {
		p.complete(env, o)
	}
}

// complete ends an operation successfully, counts it, and records it for the property checks. A read returns the latest
// version that it found (best), if there is one.
func (p *ABD) complete(env *sim.Env, o *operation) {
	reply := kv.Reply{ID: o.request}
	if o.writes() {
		p.Puts++
		p.issue.begun = p.issue.begun.withAcknowledged(o.client, o.request, o.window)
		p.record(event{what: acknowledged, call: o.id, key: o.op.Key, versions: o.best})
	} else {
		p.Gets++
		p.record(event{what: returned, key: o.op.Key, versions: o.best})
		if len(o.best) > 0 {
			reply.Result = kv.Result{Value: o.best[0].Value, Found: true}
		}
	}
	p.end(env, o, reply)
}

// onExpire gives up waiting for a quorum. A write in its second phase may have taken effect, or may still do so. A
// write in its first phase has not, but the network may still redeliver the request, so the outcome is reported as
// uncertain too.
func (p *ABD) onExpire(env *sim.Env, id uint64) {
	o := p.calls.find(id)
	if o == nil {
		return
	}
	reply := kv.Reply{ID: o.request, Status: kv.Unavailable}
	if o.writes() {
		reply.Status = kv.Uncertain
		p.Uncertain++
	} else {
		p.Unavailable++
	}
	p.end(env, o, reply)
}

// end sends an operation's reply, stops its timeout and its resend timer, and forgets it. It keeps the outcome for
// Inspect.
func (p *ABD) end(env *sim.Env, o *operation, reply kv.Reply) {
	p.history.add(&outcome{
		call:     o.id,
		latest:   p.calls.last, // any call with a higher number began after this reply
		op:       o.op,
		ok:       reply.Status == kv.OK,
		storing:  o.storing,
		got:      o.got,
		versions: o.best,
	})
	env.Cancel(o.timer)
	env.Cancel(o.again)
	p.calls.remove(o)
	env.Send(o.client, reply)
}

// onResend repeats an operation's request to the servers that have not responded, except those that are still working
// through a backlog.
func (p *ABD) onResend(env *sim.Env, id uint64) {
	o := p.calls.find(id)
	if o == nil {
		return
	}
	o.again = env.After(p.cfg.Resend, resend{id})
	skipped := o.got | p.stillQueued(env, o, p.cfg.Resend) // got has the servers that have responded
	if skipped.Len() < p.servers {
		p.noteRequestsSent(env, o, resentCopy)
		p.sendRequestsExcept(env, o, skipped)
	}
}

// core returns the replica's state, for the property checks.
func (p *ABD) core() *replica { return &p.replica }

// writers returns the number of writes to a key that this server is coordinating.
func (p *ABD) writers(key string) int { return p.calls.writers(key) }

// Clone returns an independent copy.
func (p *ABD) Clone() sim.Process {
	c := *p
	c.replica = p.replica.clone()
	c.calls = p.calls.clone()
	c.links = slices.Clone(p.links)
	return &c
}

// operation is a register read or write in progress.
type operation struct {
	id      uint64
	client  sim.NodeID
	request uint64
	window  uint64 // the request's Window
	op      kv.Op
	timer   sim.Timer
	again   sim.Timer // for the next resend

	asked  sim.Local // with a backlog: when its requests were last sent
	resent bool      // with a backlog: they were copies

	storing bool      // in the second phase
	got     Set       // the servers that have responded in this phase
	best    []Version // the latest version found, and then the one being stored; empty if the key was never written
}

func (o *operation) number() uint64    { return o.id }
func (o *operation) key() string       { return o.op.Key }
func (o *operation) writes() bool      { return o.op.Kind == kv.Put }
func (o *operation) clone() *operation { c := *o; return &c }
