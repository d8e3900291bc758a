package restage

import (
	"slices"
	"time"

	"lightcone/internal/input/actions"
	"lightcone/internal/search/adversary"
	"lightcone/sim"
)

// A script is a few faults that follow each other. It is immutable.
type script struct {
	lines []line
	tail  time.Duration // how long the run goes on after the last line
}

// A line is one fault of a script. It waits for the line before it, then for its cue, and then for some time. Any server can give
// the cue, and then plays the part of the node that the cue names.
type line struct {
	fault    sim.Action
	cue      cue
	patience time.Duration // after which the line goes on without its cue
	wait     time.Duration
	lasts    time.Duration // 0 means until the next line has begun its fault
}

// performance is the search.Director that plays a script in one run.
type performance struct {
	*script
	model *adversary.Model

	applied sim.Schedule
	ended   sim.Time // or 0

	cast    []sim.NodeID // the server that plays each part
	roles   roles
	next    int        // the line
	isCued  bool       // that line waits for its cue
	pending sim.Action // the repair that waits for that line, or nil
}

func newPerformance(s *script, m *adversary.Model) *performance {
	return &performance{script: s, model: m}
}

// plan is an action without any effect on the protocol.
type plan func(*sim.Control)

func (p plan) Apply(c *sim.Control) { p(c) }
func (p plan) OnlyPlans()           {}
func (p plan) String() string       { return "plan faults" }

// act is an action after which the world checks its properties.
type act func(*sim.Control)

func (a act) Apply(c *sim.Control) { a(c) }
func (a act) String() string       { return "play a line of a script" }

func (p *performance) OnlyPlans()     {}
func (p *performance) String() string { return "play a script" }
func (p *performance) IsOver() bool   { return p.ended > 0 }

func (p *performance) CloneTrigger() sim.Trigger {
	panic("restage: a run with a script cannot be forked")
}

// Apply begins the script.
func (p *performance) Apply(c *sim.Control) {
	*p = performance{script: p.script, model: p.model, applied: sim.Schedule{}, roles: rolesOf(c.View)}
	for id := range sim.NodeID(p.model.Servers) {
		p.cast = append(p.cast, id)
	}
	c.Arm(p)
	var from sim.Time
	if scope := p.model.Scope; scope != nil {
		from = scope.From
	}
	c.Later(from, plan(p.await))
}

// await begins to wait for the next line.
func (p *performance) await(c *sim.Control) {
	if p.next == len(p.lines) {
		c.Later(c.Now().Add(p.tail), act(func(c *sim.Control) { p.ended = c.Now() }))
		return
	}
	i := p.next
	if p.lines[i].cue == (cue{}) {
		p.proceed(c)
		return
	}
	p.isCued = true
	c.Later(c.Now().Add(p.lines[i].patience), plan(func(c *sim.Control) {
		if p.next == i && p.isCued {
			p.isCued = false
			p.proceed(c)
		}
	}))
}

// proceed plans the fault of the next line. Each action gets an instant of its own, so that a replay does not depend on ties.
func (p *performance) proceed(c *sim.Control) {
	l := &p.lines[p.next]
	c.Later(c.Now().Add(max(l.wait, 2)), act(func(c *sim.Control) {
		if p.pending != nil { // the new fault starts first, so that no message slips through the gap
			p.applyLater(c, 1, p.pending)
			p.pending = nil
		}
		fault := actions.Renumbered(numbered(l.fault, p.next), p.player)
		repair := sim.Undo(fault)
		switch {
		case !p.apply(c, fault) || repair == nil:
		case l.lasts > 0:
			p.applyLater(c, l.lasts, repair)
		default:
			p.pending = repair
		}
		p.next++
		p.await(c)
	}))
}

func (p *performance) applyLater(c *sim.Control, after time.Duration, a sim.Action) {
	c.Later(c.Now().Add(after), act(func(c *sim.Control) { p.apply(c, a) }))
}

// apply applies an action if the model allows it, and if it has an effect. It reports whether it has.
func (p *performance) apply(c *sim.Control, a sim.Action) bool {
	if p.IsOver() || !p.model.MayInject(a) {
		return false
	}
	id, hitsNode := sim.Subject(a)
	if hitsNode && int(id) >= c.Nodes() || hitsNode && sim.Undo(a) != nil && !c.Works(id) { // the two outages would overlap
		return false
	}
	p.applied = append(p.applied, sim.At{Time: c.Now(), Action: a})
	a.Apply(c)
	return true
}

// player returns the node that plays a part.
func (p *performance) player(part sim.NodeID) sim.NodeID {
	if part >= 0 && int(part) < len(p.cast) {
		return p.cast[part]
	}
	return part
}

// Wants implements sim.Trigger.
func (p *performance) Wants(k sim.Kind) bool {
	return slices.ContainsFunc(p.lines, func(l line) bool { return l.cue != cue{} && l.cue.kind == k })
}

// Fire implements sim.Trigger.
func (p *performance) Fire(_ sim.View, e *sim.Event) sim.Action {
	if e.Kind != sim.BadgeSet && (!p.isCued || e.Kind != p.lines[p.next].cue.kind) { // this saves naming the message
		return nil
	}
	got, isCue := p.roles.cueOf(e)
	if !isCue || !p.isCued {
		return nil
	}
	want := p.lines[p.next].cue
	if got.loose(len(p.cast)) != want.loose(len(p.cast)) {
		return nil
	}
	p.isCued = false
	p.recast(want.peer, got.peer)
	p.recast(want.node, got.node)
	return plan(func(c *sim.Control) {
		c.Arm(p) // a trigger fires only once
		p.proceed(c)
	})
}

// recast gives a part to a server, whose own part goes to the server that it replaces.
func (p *performance) recast(part, server sim.NodeID) {
	if own := slices.Index(p.cast, server); own >= 0 && part >= 0 && int(part) < len(p.cast) {
		p.cast[own], p.cast[part] = p.cast[part], server
	}
}
