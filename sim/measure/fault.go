package measure

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// Fault is an active fault: a crash, a pause, a cut or another lasting impairment.
type Fault struct {
	Text  string     // in plan syntax: "crash n2", "pause n1", "cut halves", "slow n1 by 10 as s"
	Node  sim.NodeID // the affected node; sim.Nobody for a cut or a network disturbance
	Since sim.Time

	kind sim.Kind
	name string // the name of a cut or impairment
}

func (f Fault) String() string { return f.Text }

// stops reports whether the fault stops its node.
func (f Fault) stops() bool { return f.kind == sim.Crashed || f.kind == sim.Paused }

// StartsFault reports whether an event starts a fault that can stop or slow a service. Clock faults do not count.
func StartsFault(e *sim.Event) bool {
	switch e.Kind {
	case sim.Crashed, sim.Paused, sim.CutMade:
		return true
	}
	return e.Impairment.Starts() && e.Impairment.Type != sim.Drifting
}

// FaultWatch is an observer whose stopwatch runs while any fault is active, as [StartsFault] defines faults. The zero
// FaultWatch is ready for one run.
type FaultWatch struct {
	Stopwatch
	faults Track
}

// Wants selects the fault events.
func (w *FaultWatch) Wants(k sim.Kind) bool { return w.faults.Wants(k) }

// Observe records the start or end of a fault.
func (w *FaultWatch) Observe(e *sim.Event) {
	if e.Impairment != nil && e.Impairment.Type == sim.Drifting {
		return
	}
	w.faults.Observe(e)
	w.Set(e.Time, len(w.faults.active) > 0)
}

// linksMayFail reports whether any fault other than a crash or a pause is active. It saves testing every link.
func (t *Track) linksMayFail() bool {
	return slices.ContainsFunc(t.active, func(f Fault) bool { return !f.stops() })
}

// node records when one node was down or paused.
type node struct{ down, paused []Span }

// Wants selects the fault events.
func (t *Track) Wants(k sim.Kind) bool {
	switch k {
	case sim.Crashed, sim.Recovered, sim.Paused, sim.Resumed, sim.CutMade, sim.CutHealed, sim.Custom:
		return true
	}
	return false
}

// Observe records the start or end of a fault.
func (t *Track) Observe(e *sim.Event) {
	if e.Node != sim.Nobody && t.Servers > 0 && int(e.Node) >= t.Servers {
		return
	}
	switch e.Kind {
	case sim.Crashed:
		t.end(sim.Paused, e, "crash")
		t.begin(e, "crash "+e.Node.String())
	case sim.Paused:
		t.begin(e, "pause "+e.Node.String())
	case sim.CutMade:
		t.begin(e, strings.TrimSpace("cut "+e.Text))
		t.cuts++
	case sim.Recovered:
		t.end(sim.Crashed, e, "recover")
	case sim.Resumed:
		t.end(sim.Paused, e, "resume")
	case sim.CutHealed:
		t.end(sim.CutMade, e, "heal")
		t.cuts--
	case sim.Custom:
		if e.Impairment.Ends() {
			t.heal(e)
		} else if e.Impairment.Starts() {
			t.begin(e, e.Text)
		}
	}
}

// heal ends one active impairment with the name that e carries.
func (t *Track) heal(e *sim.Event) {
	i := slices.IndexFunc(t.active, func(f Fault) bool { return f.kind == sim.Custom && f.Node == e.Node && f.name == e.Impairment.Name })
	if i >= 0 {
		t.active = slices.Delete(t.active, i, i+1)
		t.ended, t.last = true, strings.TrimSpace(e.Text)
	}
}

func (t *Track) begin(e *sim.Event, text string) {
	if StartsFault(e) {
		t.start(e.Time)
	}
	t.ended, t.last = false, text
	name := e.Text
	if e.Impairment != nil {
		name = e.Impairment.Name
	}
	t.active = append(t.active, Fault{Text: text, Node: e.Node, Since: e.Time, kind: e.Kind, name: name})
	if e.Node == sim.Nobody {
		return
	}
	for int(e.Node) >= len(t.nodes) {
		t.nodes = append(t.nodes, node{})
	}
	switch n := &t.nodes[e.Node]; e.Kind {
	case sim.Crashed:
		n.down = append(n.down, Span{e.Time, sim.Never})
	case sim.Paused:
		n.paused = append(n.paused, Span{e.Time, sim.Never})
	}
}

// end ends the matching active fault, if there is one. verb names the action that ended it.
func (t *Track) end(kind sim.Kind, e *sim.Event, verb string) {
	i := slices.IndexFunc(t.active, func(f Fault) bool { return f.kind == kind && f.Node == e.Node && f.name == e.Text })
	if i < 0 {
		return
	}
	t.active = slices.Delete(t.active, i, i+1)
	t.ended = true
	if e.Node == sim.Nobody {
		t.last = strings.TrimSpace(verb + " " + e.Text)
		return
	}
	t.last = verb + " " + e.Node.String()
	switch n := &t.nodes[e.Node]; kind {
	case sim.Crashed:
		n.down[len(n.down)-1].To = e.Time
	case sim.Paused:
		n.paused[len(n.paused)-1].To = e.Time
	}
}
