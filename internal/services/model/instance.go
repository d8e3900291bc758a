package services

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"lightcone/sim"
)

// instance is the process of one instance of a service. A user is an instance that only makes calls.
type instance struct {
	model *Model
	*service
	number   int
	env      *sim.Env  // valid during a handler
	now      sim.Local // valid during a handler
	started  sim.Local // when this incarnation began
	recorder *recorder // write-only statistics; nil if none are collected

	tasks         slab[taskState]
	queue         queue
	busy, working int      // occupied workers, and tasks that are being worked on
	evictable     []uint32 // for PreEmpt: non-urgent tasks that hold workers, in the order in which they got them
	usage         usage
	bucket        bucket          // for RateLimit
	canceled      *cancellations  // nil until a request is canceled
	senders       map[sender]bool // senders of the tasks; nil until an inquiry needs it, and after the tasks change

	fans     slab[fanState]
	calls    slab[callState]
	attempts slab[attemptState]
	links    []link // by edge
	pools    []pool // by callee
	held     int    // total length of the pools' held lists

	memory *memory         // for Cache
	box    *box            // for Messages
	tokens map[uint64]bool // for VolatileTokens
	user   user
	group  []sim.NodeID // for Own and Split: the service's instances, as last announced by the controller
}

// never means no deadline.
const never sim.Local = math.MaxInt64

// alarm is the tag of every timer of an instance.
type alarm struct {
	kind alarmKind
	slot uint32
}

type alarmKind uint8

const (
	taskDue alarmKind = iota
	callDue
	attemptDue
	pollDue
	askDue
	ownDue
	sweepDue
)

func (a alarm) String() string {
	return [...]string{"work done", "next attempt", "no answer", "look for a free instance", "next operation", "own request", "look for outliers"}[a.kind]
}

func newInstance(m *Model, s *service, number int) *instance {
	p := &instance{model: m, service: s, number: number, group: s.nodes[:s.Instances], links: make([]link, len(s.edges)), pools: make([]pool, len(s.callees))}
	for i, e := range s.edges {
		p.links[i].budget = e.Budget.Full()
	}
	for i, to := range s.callees {
		p.pools[i] = newPool(s, to, number)
	}
	return p
}

// Init recovers the state on disk and starts the instance.
func (p *instance) Init(env *sim.Env) {
	p.enter(env)
	p.attempts.serial = uint32(env.Incarnation()) * 0x9e3779b9 // far from the serials of earlier incarnations, whose responses may still arrive
	p.started, p.usage = p.now, usage{from: p.now, upTo: p.now}
	switch {
	case p.index == TheUsers:
		p.beginAsking()
	case p.Cache != nil:
		p.memory = newMemory()
	case p.Messages != nil:
		p.openBox()
	}
	if env.Incarnation() > 0 {
		p.askForRosters()
	}
	if p.Own != nil {
		env.After(draw(p.Own, env.Rand()), alarm{kind: ownDue})
	}
	p.leave()
}

// ReceiveWords handles a request or a reply.
func (p *instance) ReceiveWords(env *sim.Env, from sim.NodeID, w sim.Words) {
	p.enter(env)
	switch {
	case !intact(w):
	case flags(w.A)&isReply != 0:
		p.onReply(from, attemptIn(w), resultIn(w))
	case flags(w.A)&isCancel != 0:
		p.onCancel(sender{from, attemptIn(w)})
	case endpointIn(w) < len(p.endpoints): // users have no endpoints
		p.onRequest(from, attemptIn(w), errandIn(w), &p.endpoints[endpointIn(w)], withinIn(w))
	}
	p.leave()
}

// Receive handles the less frequent messages.
func (p *instance) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if w, ok := m.(sim.Words); ok {
		p.ReceiveWords(env, from, w)
		return
	}
	p.enter(env)
	switch m := m.(type) {
	case probe:
		p.onProbe(from, m)
	case roster:
		p.onRoster(from, m)
	case inquiry:
		p.onInquiry(from, m)
	case invalidate:
		if p.memory != nil {
			p.memory.forget(m.Key)
		}
	case status, rosterWanted: // only a Byzantine node sends these here
	default:
		panic(fmt.Sprintf("services: unknown message %T", m))
	}
	p.leave()
}

// Timeout handles an alarm or a crash notification.
func (p *instance) Timeout(env *sim.Env, tag any) {
	p.enter(env)
	switch a, ok := tag.(alarm); {
	case !ok:
		p.onDown(tag.(sim.Down).Node)
	case a.kind == taskDue:
		p.onTaskDue(p.tasks.items[a.slot])
	case a.kind == askDue:
		p.onAskDue()
	case a.kind == callDue:
		p.onCallDue(p.calls.items[a.slot])
	case a.kind == attemptDue:
		p.onAttemptDue(p.attempts.items[a.slot])
	case a.kind == pollDue:
		p.onPollDue(&p.pools[a.slot])
	case a.kind == sweepDue:
		p.onSweepDue(int(a.slot))
	case a.kind == ownDue:
		env.After(draw(p.Own, env.Rand()), tag)
		if token := env.Rand().Uint64(); inGroup(p.group, env.ID()) {
			p.onRequest(sim.Nobody, ref{}, errand{token: token, key: uint32(token >> 44)}, &p.endpoints[0], 0)
		}
	}
	p.leave()
}

func (p *instance) enter(env *sim.Env) {
	p.env, p.now = env, env.Now()
	if p.Scale != nil {
		p.measure()
	}
	if p.recorder != nil {
		p.recorder.stats.turnTo(p.recorder.stats.view.Now())
	}
}

// leave runs at the end of every handler and gives freed workers and instances to waiting requests. Doing this in a
// loop here keeps a long queue from causing deep recursion.
func (p *instance) leave() {
	for again := true; again; again = p.held > 0 && p.sendHeld() {
		if p.queue.n > 0 && p.busy < p.Workers {
			p.serveQueue()
		}
	}
	if p.recorder != nil && p.index != TheUsers {
		p.recorder.close(p)
	}
	p.env = nil
}

// stop cancels a timer if it is set, so that a stale timer never fires for a reused slot.
func (p *instance) stop(t *sim.Timer) {
	if *t != 0 {
		p.env.Cancel(*t)
		*t = 0
	}
}

// Monitors reports whether the instance would notice the crash of a node.
func (p *instance) Monitors(id sim.NodeID) bool {
	s, at := p.model.at(id)
	return at.Instance != Warden && !s.Silent && slices.Contains(p.callees, s)
}

// Badge shows the number of waiting requests and messages.
func (p *instance) Badge() (role, text string) {
	if n := p.queue.n + p.box.len(); n > 0 {
		return "", fmt.Sprintf("%d wait", n)
	}
	return "", ""
}

// Clone returns an independent copy that collects no statistics.
func (p *instance) Clone() sim.Process {
	c := *p
	c.recorder, c.queue, c.evictable, c.tokens = nil, p.queue.clone(), slices.Clone(p.evictable), maps.Clone(p.tokens)
	c.tasks, c.fans, c.calls, c.attempts = p.tasks.clone(), p.fans.clone(), p.calls.clone(), p.attempts.clone()
	c.canceled = p.canceled.clone()
	c.links, c.pools = slices.Clone(p.links), slices.Clone(p.pools)
	for i, l := range p.links {
		c.links[i].old, c.links[i].breaker.last.room = maps.Clone(l.old), slices.Clone(l.breaker.last.room)
	}
	for i, o := range p.pools {
		c.pools[i].inFlight, c.pools[i].held, c.pools[i].hosts = slices.Clone(o.inFlight), slices.Clone(o.held), slices.Clone(o.hosts)
		for j, lane := range o.held {
			c.pools[i].held[j].room = slices.Clone(lane.room)
		}
	}
	if m := own(&c.memory); m != nil {
		m.entries, m.places, m.spare, m.flights = slices.Clone(m.entries), maps.Clone(m.places), slices.Clone(m.spare), maps.Clone(m.flights)
	}
	if b := own(&c.box); b != nil {
		b.spare = slices.Clone(b.spare)
	}
	return &c
}
