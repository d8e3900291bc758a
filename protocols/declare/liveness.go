package declare

import (
	"errors"
	"fmt"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Liveness describes a goal that every node that is up must reach. A node that is down at the end of the run is excused;
// one that restarts is not. A failure names the blocked nodes: "n1 and n2 never decided (n0 is down)".
type Liveness struct {
	Unmet   string                          // what a failure says about the blocked nodes: "never decided"
	Blocked func(sim.View, sim.NodeID) bool // whether a node that is up has yet to reach the goal

	// Final is called when some nodes are down and none of the others is blocked. It reports whether the goal counts as
	// reached for the rest of the run, whatever happens after those nodes restart. A nil Final means false.
	Final func(sim.View) bool

	// Enough is an alternative to Final that excuses no restart. If it returns true, the nodes that are up are done, and a
	// run that waits for the goal ends. A node that is down must still reach the goal if it restarts.
	Enough func(sim.View) bool

	// CatchUp is how long a node may need to reach the goal after a restart. If the blocked nodes had less time, or less
	// than a tenth of the run, the property is undecided.
	CatchUp time.Duration
}

// Property returns the Eventually property of the goal.
func (l Liveness) Property(name string) sim.Property {
	p := sim.Property{Name: name, Mode: sim.Eventually, Check: l.check, CatchUp: l.CatchUp}
	if l.Final == nil {
		p.EachNode = l.checkNode
	}
	return p
}

func (l *Liveness) checkNode(v sim.View, id sim.NodeID) error {
	if l.Blocked(v, id) {
		return fmt.Errorf("%v %s", id, l.Unmet)
	}
	return nil
}

var errNotStarted = errors.New("not all nodes have started")

func (l *Liveness) check(v sim.View) error {
	allUp := true
	for id := range sim.NodeID(v.Nodes()) {
		if !v.Up(id) || v.Excused(id) {
			allUp = false
		} else if l.Blocked(v, id) {
			return blocked{l, v}
		}
	}
	switch {
	case v.Events() < uint64(v.Nodes()):
		return errNotStarted
	case allUp, l.Final != nil && l.Final(v), l.Enough != nil && l.Enough(v):
		return nil
	}
	return sim.ErrHoldsForNow
}

// blocked is the error for a goal that is not yet reached. It is returned after nearly every step, so it lists the
// blocked nodes only when Error is called.
type blocked struct {
	goal *Liveness
	view sim.View
}

func (b blocked) Error() string {
	var waiting, down []sim.NodeID
	for id := range sim.NodeID(b.view.Nodes()) {
		if !b.view.Up(id) {
			down = append(down, id)
		} else if !b.view.Excused(id) && b.goal.Blocked(b.view, id) {
			waiting = append(waiting, id)
		}
	}
	text := NodeList(waiting) + " " + b.goal.Unmet
	switch len(down) {
	case 0:
		return text
	case 1:
		return fmt.Sprintf("%s (%v is down)", text, down[0])
	}
	return fmt.Sprintf("%s (%s are down)", text, NodeList(down))
}

// NodeList names nodes in a sentence: "n1, n2 and n4". It shortens a long list.
func NodeList(ids []sim.NodeID) string {
	const limit = 8
	var names []string
	for _, id := range ids[:min(len(ids), limit)] {
		names = append(names, id.String())
	}
	if len(ids) > limit {
		names = append(names, fmt.Sprintf("%d more", len(ids)-limit))
	}
	return prose.And(names)
}
