package fault

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/actions"
	"lightcone/sim"
)

// Hits is an observer that records which nodes are hit by the faults that pick their target during the run: [ByRole]
// and [AimedCrash]. Use a new Hits for each run.
type Hits struct {
	hits   []hit
	pauses []pausedNode // they explain why a pause of a role found no node
}

// pausedNode is a period in which a node was paused.
type pausedNode struct {
	node     sim.NodeID
	from, to sim.Time
}

// deferred is an action that picks its target during the run.
type deferred interface {
	sim.Action
	sim.Classifier
	// start is like Apply. The fault and its repair are counted as those of the source.
	start(c *sim.Control, source actions.Source)
	// end returns when the fault ends, given the time at which it was injected.
	end(hit sim.Time) sim.Time
}

// strike injects the action that a fault has picked for a node, and schedules its repair. The repair takes effect only if
// no other source still keeps the node down or paused.
func strike(c *sim.Control, by deferred, source actions.Source, node sim.NodeID, act sim.Action) {
	c.RecordAction(node, sim.Picked{By: by, Action: act}) // tells observers which nodes were chosen
	actions.Counted{Action: act, Source: source}.Apply(c)
	if undo, end := Undo(act), by.end(c.Now()); undo != nil && end < sim.Never {
		c.Later(end, actions.Counted{Action: undo, Source: source})
	}
}

// isDeferred reports whether an action picks its target during the run.
func isDeferred(a sim.Action) bool {
	_, ok := a.(deferred)
	return ok
}

// PicksTargets reports whether any fault in the plan picks its target during the run. If so, use [Hits] to find out
// which nodes were hit.
func (plan Plan) PicksTargets() bool {
	return slices.ContainsFunc(plan, func(e sim.At) bool { return isDeferred(e.Action) })
}

// hit records what a fault that picks its target during the run has actually done.
type hit struct {
	plannedText string // the planned action
	at          sim.Time
	action      sim.Action // the actual action
	end         sim.Time
}

// plan returns the fault, and its repair if it has one.
func (x hit) plan() Plan { return Outage{From: x.at, To: x.end, Action: x.action}.entries() }

// Wants reports whether the observer needs events of kind k.
func (h *Hits) Wants(k sim.Kind) bool {
	return k == sim.Custom || k == sim.Paused || k == sim.Resumed || k == sim.Crashed
}

// Observe records which node a fault hit, if e announces the choice of a fault that picks its target during the run. In
// such a sim.Picked, By is the planned fault and Action the actual one.
func (h *Hits) Observe(e *sim.Event) {
	if e.Kind != sim.Custom {
		h.observePause(e)
		return
	}
	picked, _ := e.Action().(sim.Picked)
	if planned, ok := picked.By.(deferred); ok {
		h.hits = append(h.hits, hit{
			plannedText: picked.By.String(),
			at:          e.Time,
			action:      picked.Action,
			end:         planned.end(e.Time),
		})
	}
}

// observePause records the start or the end of a pause. A crash ends one too.
func (h *Hits) observePause(e *sim.Event) {
	switch e.Kind {
	case sim.Paused:
		h.pauses = append(h.pauses, pausedNode{node: e.Node, from: e.Time, to: sim.Never})
	case sim.Resumed, sim.Crashed:
		for i, p := range slices.Backward(h.pauses) {
			if p.node == e.Node {
				h.pauses[i].to = min(p.to, e.Time)
				return
			}
		}
	}
}

// whoLacked returns the subject of a sentence that says why a fault on a role found no node at its time.
func (h *Hits) whoLacked(a ByRole, at sim.Time) string {
	var paused []string
	for _, p := range h.pauses {
		if p.from <= at && at <= p.to {
			paused = append(paused, p.node.String())
		}
	}
	if len(paused) == 0 || !isPause(a.Sample()) {
		return "no node"
	}
	return fmt.Sprintf("a pause already held %s, and no other node", strings.Join(paused, " and "))
}

// Of returns a function that maps each [ByRole] entry of a plan to the action that it performed and its time. Call the
// function in plan order. It returns false for an entry that hit no node.
func (h *Hits) Of() func(e sim.At) (sim.At, bool) {
	unmatched := slices.Clone(h.hits) // each hit is matched once, since several entries may have the same text
	return func(e sim.At) (sim.At, bool) {
		i := slices.IndexFunc(unmatched, func(x hit) bool { return x.at >= e.Time && x.plannedText == e.Action.String() })
		if i < 0 {
			return sim.At{}, false
		}
		actual := sim.At{Time: unmatched[i].at, Action: unmatched[i].action}
		unmatched = slices.Delete(unmatched, i, i+1)
		return actual, true
	}
}

// Plan returns the plan as it actually happened, with roles replaced by the nodes that were hit, and with the actions
// that undid those faults.
func (h *Hits) Plan(p Plan) Plan {
	if !p.PicksTargets() {
		return p
	}
	var actual Plan
	for _, x := range h.hits {
		actual = append(actual, x.plan()...)
	}
	return Merge(p.without(isDeferred), actual)
}

// Text returns the plan as text. Each fault that picks its target during the run gets a comment that says which node it
// hit.
func (h *Hits) Text(p Plan) string {
	var b strings.Builder
	hitOf := h.Of()
	for _, e := range p {
		b.WriteString(Line(e))
		if isDeferred(e.Action) {
			if actual, ok := hitOf(e); ok {
				b.WriteString("  # " + Line(actual))
			} else {
				b.WriteString("  # nobody")
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// Notes returns a warning for each fault that had not happened by now because no node had its role.
func (h *Hits) Notes(p Plan, now sim.Time) []string {
	var notes []string
	for _, e := range h.missed(p, now) {
		who := h.whoLacked(e.Action.(ByRole), e.Time)
		notes = append(notes, fmt.Sprintf("%q never happened: %s had the role from that time on", Line(e), who))
	}
	return notes
}

// missed returns the faults on roles that were due by now, and are still waiting for a node.
func (h *Hits) missed(p Plan, now sim.Time) (missed Plan) {
	hitOf := h.Of()
	for _, e := range p {
		a, isByRole := e.Action.(ByRole)
		if !isByRole {
			continue
		}
		_, hasHit := hitOf(e)
		if !hasHit && a.Waits() && e.Time <= now { // a recover or resume does not wait for its role, so it gets no warning
			missed = append(missed, e)
		}
	}
	return missed
}

// Missed returns the reason why the fault s, which targets a role, had not hit any node by now. It returns "" if the
// fault did hit, or targets no role. If s targets a role, it must have a fixed time (At).
func (h *Hits) Missed(p Plan, s Spec, now sim.Time) string {
	if len(s.Roles) == 0 {
		return ""
	}
	atItsTime := slices.DeleteFunc(slices.Clone(p), func(e sim.At) bool { return e.Time != *s.At })
	missed := h.missed(atItsTime, now)
	if len(missed) == 0 {
		return ""
	}
	who := h.whoLacked(missed[0].Action.(ByRole), *s.At)
	return fmt.Sprintf("%s had the role %s from %v on", who, strings.Join(s.Roles, " and "), *s.At)
}
