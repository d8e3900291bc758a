package simtest

import (
	"fmt"

	"lightcone/sim"
)

// values checks after every handler that no sent message or persisted value has changed, and that no process holds an
// Env.
func (c *contract) values() string {
	g := &guard{}
	w := c.world(g)
	g.view = w.View()
	c.finish(w)
	g.afterHandler()
	return g.broken
}

// guard is an Observer that tracks the values that must not change.
type guard struct {
	view    sim.View
	handler sim.Event // the last handler that ran
	text    string    // its description
	shared  []shared
	broken  string // the first violation found
}

// shared is a value that a process has sent or persisted.
type shared struct {
	event sim.Event // its Send or Persist
	print uint64
}

// Observe tracks sent and persisted values. It checks all of them when a handler starts, which is when the previous
// handler has finished.
func (g *guard) Observe(e *sim.Event) {
	switch {
	case g.broken != "":
	case e.Kind.Handler():
		g.afterHandler()
		g.handler, g.text = *e, Describe(e)
	case e.Kind == sim.Send || e.Kind == sim.Persist:
		g.shared = append(g.shared, shared{*e, sim.Fingerprint(e.Value)})
	}
}

func (g *guard) afterHandler() {
	if g.broken != "" || g.handler.Kind == 0 {
		return
	}
	g.broken = g.changed()
	if g.broken == "" {
		g.broken = g.kept()
	}
}

// changed describes the value that the last handler modified. If it modified several, as with a broadcast message,
// changed picks the one most closely related to the handler's node.
func (g *guard) changed() string {
	text, closest := "", 3
	for i := range g.shared {
		s := &g.shared[i]
		if sim.Fingerprint(s.event.Value) == s.print {
			continue
		}
		if t, distance := g.blame(&s.event); distance < closest {
			text, closest = t, distance
		}
	}
	if text == "" {
		return ""
	}
	return fmt.Sprintf("%s, in the handler of event %d at %v (%s)", text, g.handler.ID, g.handler.Time, g.text)
}

// blame describes how the last handler modified the value of s. A lower distance means that the handler's node is more
// closely related to the value.
func (g *guard) blame(s *sim.Event) (text string, distance int) {
	node := g.handler.Node
	switch {
	case s.Kind == sim.Persist:
		return fmt.Sprintf("mutated value: %v changed what it had persisted under %q (%T)", s.Node, s.Text, s.Value), 1
	case node == s.From:
		return fmt.Sprintf("mutated message: %v changed %v (%T) after it had sent it", node, s.Name(), s.Value), 0
	case node == s.To:
		return fmt.Sprintf("mutated message: %v changed %v (%T), which it had received", node, s.Name(), s.Value), 1
	}
	return fmt.Sprintf("mutated message: %v changed %v (%T) through shared memory", node, s.Name(), s.Value), 2
}

// kept reports an Env that the last handler's process still holds.
func (g *guard) kept() string {
	p := g.view.Process(g.handler.Node)
	for _, l := range leaves(p) {
		if l.text == keptEnv {
			return fmt.Sprintf("retained Env: the process of %v keeps it in %s", g.handler.Node, l.path)
		}
	}
	return ""
}
