package kernel

import (
	"slices"

	"lightcone/sim"
)

// This file is the world's side of failpoints: it arms them, and stops and restarts the nodes that hit them.

// armedNode is the state of a node's sim.Failpoints that outlasts a process.
type armedNode struct {
	by      sim.Failpoints // the zero value if there are none
	effect  effect         // of by
	name    uint64         // a hash of by.Name
	stops   int            // the crashes and pauses that they have caused
	stopped *outage        // the one that is in progress
}

// arming returns what the node's process must be armed with now.
func (p *process) arming() arming {
	a := &p.node.armed
	if a.effect == noEffect || a.stops >= maxStops {
		return arming{}
	}
	key := sim.NewRand(p.m.seed, forFailpoints, uint64(p.node.id), a.name, uint64(a.stops))
	return arming{Effect: a.effect, Key: key.Uint64()}
}

// rearm notes that a node's conditions may have changed. The effects of failpoints that are over end at once.
func (m *Machine) rearm(n *node) {
	now, _ := m.World.View().Failpoints(n.id)
	before := n.armed
	if now == before.by {
		return
	}
	n.armed = armedNode{
		by:     now,
		effect: effect(1 + slices.Index(sim.FailpointEffects(), now.How)),
		name:   sim.Fingerprint(now.Name),
	}
	if before.stopped != nil {
		m.act(endOutage{before.stopped})
	}
	if n.process != nil {
		m.interrupt(n.process, "", func() {})
	}
}

// HitPrefix starts the report of a hit in a node's log.
const HitPrefix = "failpoint: "

// applyHit records a hit, and stops the node if the hit asks for that.
func (p *process) applyHit(h hit) {
	m, a := p.m, &p.node.armed
	p.note(h.Text)
	p.log(HitPrefix + h.Text + h.Stack)
	if m.cfg.Hit != nil {
		m.cfg.Hit(Hit{Failpoints: a.by, At: m.view.Now(), Text: h.Text})
	}
	switch h.Effect {
	case fails:
		p.syncFailed = true
	case crashes, kills, pauses:
		p.failpoints.halted = h.Effect != pauses
		a.stops++
		a.stopped = &outage{p: p, hit: h}
		m.act(beginOutage{a.stopped})
	}
}

// Hit describes what has happened at a failpoint.
type Hit struct {
	Failpoints sim.Failpoints
	At         sim.Time
	Text       string // such as "power failure after Remove at compact.go:88, before Rename at compact.go:89"
}

// outage is the crash or pause of a process that has hit a failpoint.
type outage struct {
	p      *process
	hit    hit
	active bool
}

type beginOutage struct{ *outage }

func (a beginOutage) Apply(c *sim.Control) {
	if !a.p.alive() {
		return
	}
	a.active = true
	switch id := a.p.node.id; a.hit.Effect {
	case pauses:
		c.Pause(id)
	case kills:
		a.p.Kill()
		c.Crash(id)
	default:
		c.Crash(id)
	}
	c.Later(c.Now().Add(a.hit.Length), endOutage(a))
}

func (a beginOutage) String() string { return a.hit.Text }

type endOutage struct{ *outage }

func (a endOutage) Apply(c *sim.Control) {
	id := a.p.node.id
	if !a.active || uint64(c.Incarnation(id)) != a.p.incarnation { // another fault's repair came first
		return
	}
	a.active = false
	if a.hit.Effect == pauses {
		c.Resume(id)
	} else {
		c.Recover(id)
	}
}

func (a endOutage) String() string { return "end of the " + a.hit.Text }
