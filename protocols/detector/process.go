package detector

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// Process is a node of a failure detector. It sends heartbeats or answers queries, and suspects the nodes whose
// heartbeats stop.
type Process struct {
	cfg      Config
	origin   sim.Local // start of the schedule of heartbeats or queries
	next     int64     // the next sequence number
	watchers []sim.NodeID
	watched  []watched
	version  uint64 `summary:"-"`
	counts   Counts `summary:"-"`
}

// Counts holds a node's counters since it last started.
type Counts struct {
	Sent        int // heartbeats sent, including answers
	Received    int
	Suspicions  int // S-transitions
	Corrections int // T-transitions
}

// watched is a node that is monitored.
type watched struct {
	id        sim.NodeID
	monitor   Monitor
	suspected bool
	timer     sim.Timer // fires when the monitor's deadline has passed
}

// Timer tags.
type (
	beat  struct{}
	check struct{ of sim.NodeID }
)

// New returns a process for a valid configuration.
func New(c Config) *Process { return &Process{cfg: c} }

// Init starts the heartbeat schedule and initially trusts all nodes.
func (p *Process) Init(env *sim.Env) {
	now := p.now(env)
	p.origin = p.cfg.commonOrigin
	if p.cfg.algorithm() != NFDS {
		p.origin = now - sim.Local(p.cfg.phase.Elapsed(p.cfg.Interval, env.Rand()))
	}
	p.next = -floorDiv(-int64(now-p.origin), int64(p.cfg.Interval))
	for _, q := range env.Peers() {
		if p.cfg.monitors(q, env.ID(), env.Nodes()) {
			p.watchers = append(p.watchers, q)
		}
	}
	for _, q := range p.cfg.monitored(env.ID(), env.Nodes()) {
		p.watched = append(p.watched, watched{id: q, monitor: p.cfg.newMonitor(p.origin, now)})
		p.checkDeadline(env, &p.watched[len(p.watched)-1])
	}
	p.onBeat(env)
}

// Receive handles a heartbeat or answers a query.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Heartbeat:
		p.onHeartbeat(env, from, m)
	case Query:
		p.counts.Sent++
		env.Send(from, Answer{env.Incarnation(), m.Seq, m.Incarnation})
	case Answer:
		if m.Asked == env.Incarnation() {
			p.onHeartbeat(env, from, m.heartbeat())
		}
	default:
		panic(fmt.Sprintf("detector: message is a %T, want a Heartbeat, a Query or an Answer", m))
	}
}

// Timeout sends the next heartbeats, or checks whether to suspect a node.
func (p *Process) Timeout(env *sim.Env, tag any) {
	switch tag := tag.(type) {
	case beat:
		p.onBeat(env)
	case check:
		if w := p.find(tag.of); w != nil {
			p.checkDeadline(env, w)
		}
	}
}

// now reads the algorithm's clock: the wall clock, which may be synchronized, or the monotonic clock.
func (p *Process) now(env *sim.Env) sim.Local {
	if p.cfg.algorithm() == NFDS {
		return env.Wall()
	}
	return env.Now()
}

// onBeat sends the heartbeats or queries that are due and schedules the next. After a pause it sends only the latest.
// If the wall clock was set back, it keeps waiting.
func (p *Process) onBeat(env *sim.Env) {
	now := p.now(env)
	if seq := floorDiv(int64(now-p.origin), int64(p.cfg.Interval)); seq >= p.next {
		p.next = seq + 1
		p.send(env, seq)
	}
	due := p.origin + sim.Local(p.next*int64(p.cfg.Interval))
	env.After(due.Sub(now), beat{})
}

// send queries the nodes that this process monitors, or sends heartbeats to those that monitor it.
func (p *Process) send(env *sim.Env, seq int64) {
	if p.cfg.algorithm() == Ping {
		for i := range p.watched {
			env.Send(p.watched[i].id, Query{env.Incarnation(), seq})
		}
		return
	}
	p.counts.Sent += len(p.watchers)
	var h sim.Message = Heartbeat{env.Incarnation(), seq}
	for _, q := range p.watchers {
		env.Send(q, h)
	}
}

func (p *Process) onHeartbeat(env *sim.Env, from sim.NodeID, h Heartbeat) {
	w := p.find(from)
	if w == nil {
		return
	}
	p.counts.Received++
	w.monitor.Heartbeat(h, p.now(env))
	p.checkDeadline(env, w)
}

// checkDeadline compares the clock with a node's deadline. The node is trusted at its deadline and suspected a nanosecond
// later.
func (p *Process) checkDeadline(env *sim.Env, w *watched) {
	left := w.monitor.Deadline() - p.now(env)
	if suspected := left < 0; suspected != w.suspected {
		w.suspected = suspected
		p.version++
		if suspected {
			p.counts.Suspicions++
			env.Note(Suspected{w.id})
		} else {
			p.counts.Corrections++
			env.Note(Trusted{w.id})
		}
	}
	switch wait := later(left, 1).Sub(0); {
	case w.suspected:
		env.Cancel(w.timer)
	case !env.Reset(w.timer, wait):
		w.timer = env.After(wait, check{w.id})
	}
}

// find returns the state for a monitored node, or nil if the node is not monitored.
func (p *Process) find(id sim.NodeID) *watched {
	i, ok := slices.BinarySearchFunc(p.watched, id, func(w watched, id sim.NodeID) int { return int(w.id) - int(id) })
	if !ok {
		return nil
	}
	return &p.watched[i]
}

// Suspects reports whether the process suspects q. It never suspects a node that it does not monitor.
func (p *Process) Suspects(q sim.NodeID) bool {
	w := p.find(q)
	return w != nil && w.suspected
}

// Suspected returns the nodes that the process suspects, in order.
func (p *Process) Suspected() (all []sim.NodeID) {
	for i := range p.watched {
		if p.watched[i].suspected {
			all = append(all, p.watched[i].id)
		}
	}
	return all
}

// Monitor returns the monitor of q, or nil if the process does not monitor q. The caller must not modify it.
func (p *Process) Monitor(q sim.NodeID) Monitor {
	if w := p.find(q); w != nil {
		return w.monitor
	}
	return nil
}

// Counts returns the counters since the process started.
func (p *Process) Counts() Counts { return p.counts }

// Version implements sim.Versioned. It changes whenever the set of suspected nodes does.
func (p *Process) Version() uint64 { return p.version }

// Clone returns an independent copy.
func (p *Process) Clone() sim.Process {
	c := *p
	c.watched = slices.Clone(p.watched)
	for i := range c.watched {
		c.watched[i].monitor = c.watched[i].monitor.Clone()
	}
	return &c
}

// Badge shows which nodes the process suspects.
func (p *Process) Badge() (role, text string) {
	if len(p.watched) == 0 {
		return "", ""
	}
	return badge(p.Suspected())
}

// badge returns the role and status text that diagrams show for a process that suspects the given nodes.
func badge(suspected []sim.NodeID) (role, text string) {
	if len(suspected) == 0 {
		return "trusting", "all"
	}
	var b strings.Builder
	for i, q := range suspected {
		if i > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(q.String())
	}
	return "suspecting", b.String()
}
