package timeline

import (
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// Watcher records what a trace lacks: the variables that each handler changes, and the names of sim.Typed messages. It must be
// an observer of the run, and its Property must be the first.
type Watcher struct {
	from      uint64
	processes map[sim.NodeID]sim.Process // the world drops one that crashes in its handler
	states    map[sim.NodeID]variable
	changes   map[uint64][]change // by the ID of the handler's event
	types     map[sim.MessageName]string
	badges    map[sim.NodeID]trace.Event
	down      map[sim.NodeID]bool
	running   []sim.Event // the handlers since the last check
}

// NewWatcher returns a Watcher for the events from an ID on.
func NewWatcher(from uint64) *Watcher {
	return &Watcher{
		from:      from,
		processes: map[sim.NodeID]sim.Process{},
		states:    map[sim.NodeID]variable{},
		changes:   map[uint64][]change{},
		types:     map[sim.MessageName]string{},
		badges:    map[sim.NodeID]trace.Event{},
		down:      map[sim.NodeID]bool{},
	}
}

// Observe implements sim.Observer.
func (w *Watcher) Observe(e *sim.Event) {
	switch e.Kind {
	case sim.BadgeSet:
		w.badges[e.Node] = trace.Event{Kind: e.Kind, Role: e.Role, Text: e.Text}
	case sim.Crashed, sim.Init:
		w.down[e.Node] = e.Kind == sim.Crashed
	}
	if e.ID < w.from {
		return
	}
	if e.Kind.Handler() {
		w.running = append(w.running, *e)
	}
	if typed, ok := e.Value.(sim.Typed); ok && e.From != sim.Nobody {
		w.types[e.Name()] = typed.MessageType()
	}
}

// Property returns a property that always holds. Only a property can read the processes after each step.
func (w *Watcher) Property() sim.Property {
	return sim.Property{Name: "(timeline)", Check: func(v sim.View) error {
		for _, e := range w.running {
			if v.Up(e.Node) {
				w.processes[e.Node] = v.Process(e.Node)
			}
			state := snapshotOf(w.processes[e.Node])
			if earlier, isKnown := w.states[e.Node]; isKnown {
				w.changes[e.ID] = state.changesFrom(earlier)
			}
			w.states[e.Node] = state
		}
		w.running = w.running[:0]
		return nil
	}}
}

// lastBadges gives the last badge of each node, or returns "". Nodes with the same badge are listed together.
func (w *Watcher) lastBadges(nodes int) string {
	var texts []string
	holders := map[string][]sim.NodeID{}
	for id := range sim.NodeID(nodes) {
		badge := w.badges[id]
		text := strings.TrimSpace(badge.Role + " " + badge.Text)
		if w.down[id] {
			text = "down"
		}
		if text == "" {
			continue
		}
		if holders[text] == nil {
			texts = append(texts, text)
		}
		holders[text] = append(holders[text], id)
	}
	for i, text := range texts {
		texts[i] = teller.Nodes(holders[text]) + ": " + text
	}
	return strings.Join(texts, "; ")
}
