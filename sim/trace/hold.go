package trace

import (
	"slices"

	"lightcone/sim"
)

// holdEvent reports whether events of a kind say that a message was held or released.
func holdEvent(k sim.Kind) bool { return k == sim.Held || k == sim.Released }

// isFilter reports whether an impairment, which may be nil, is a sim.Hold or a sim.Block.
func isFilter(m *sim.Impairment) bool {
	return m != nil && (m.Type == sim.Holding || m.Type == sim.Blocking)
}

// filter is a sim.Hold or a sim.Block, from its start until it is healed.
type filter struct {
	event  int // its start
	x0, x1 float64
	healed bool // within the window
	blocks bool
	label  string
}

// addFilter adds a hold or a block, unless it was healed before the window.
func (l *layout) addFilter(span faultSpan) {
	if span.healed >= 0 && l.event(span.healed).Time < l.sel.from {
		return
	}
	e := l.event(span.began)
	f := filter{
		event:  span.began,
		x0:     l.place(span.began),
		x1:     1,
		healed: span.healed >= 0 && l.event(span.healed).Time <= l.sel.to,
		blocks: e.Impairment.Type == sim.Blocking,
		label:  faultLabel(e, l.names),
	}
	if f.healed {
		f.x1 = l.place(span.healed)
	}
	l.filters = append(l.filters, f)
}

// detention is the time that one message spends in holds. If a second hold catches the message at its release, the
// detention goes on.
type detention struct {
	held     int // the first Held event, or a Released event if the trace starts later
	released int // the final Released event, or -1
}

// detentions returns the detention of each held message, in the order of their starts.
func (t *Trace) detentions() []detention {
	var all []detention
	bySend := map[uint64]int{} // indexes into all
	for i := range t.Events {
		e := &t.Events[i]
		if !holdEvent(e.Kind) {
			continue
		}
		n, known := bySend[e.Link]
		if !known {
			n = len(all)
			bySend[e.Link] = n
			all = append(all, detention{held: i})
		}
		all[n].released = -1
		if e.Kind == sim.Released {
			all[n].released = i
		}
	}
	return all
}

// wait is a line on which held messages wait. The messages of one link that are released together share a line, so
// that a hold of many heartbeats does not fill the diagram.
type wait struct {
	from, to int // lanes
	x0, x1   float64
	released bool // within the window
	messages []waiting
	y        float64 // in an SVG diagram; see placeWaits
}

// waiting is a message on a wait.
type waiting struct {
	detention
	x      float64 // where it joins the line
	enters bool    // it was caught within the window
}

// addWaits adds the messages that are held at some time in the window.
func (l *layout) addWaits() {
	if l.sel.blind || l.o.View == AsNode { // no node sees a hold
		return
	}
	type key struct {
		from, to int
		released sim.Time
	}
	lines := map[key]*wait{}
	l.waitOf = map[uint64]*wait{}
	for _, d := range l.sel.trace.detentions() {
		e := l.event(d.held)
		k := key{from: l.row[e.From], to: l.row[e.To], released: sim.Never}
		if k.from < 0 || k.to < 0 || !l.overlapsWindow(d) {
			continue
		}
		m := waiting{detention: d, enters: e.Kind == sim.Held && l.sel.shown[d.held]}
		if m.enters {
			m.x = l.edge(e.From, d.held)
		}
		end := l.thinFrom(e.From) // the trace says nothing of later releases
		if d.released >= 0 && l.sel.shown[d.released] {
			k.released = l.event(d.released).Time
			end = l.edge(e.From, d.released)
		}
		w := lines[k]
		if w == nil {
			w = &wait{from: k.from, to: k.to, x0: m.x, x1: end, released: k.released != sim.Never}
			lines[k] = w
			l.waits = append(l.waits, w)
		}
		w.x0 = min(w.x0, m.x)
		w.messages = append(w.messages, m)
		l.waitOf[e.Link] = w
	}
}

// overlapsWindow reports whether a message is held at some time in the window.
func (l *layout) overlapsWindow(d detention) bool {
	if d.released >= 0 && l.event(d.released).Time < l.sel.from {
		return false
	}
	first := l.event(d.held)
	caughtEarlier := first.Time < l.sel.from || first.Kind == sim.Released
	return caughtEarlier || l.sel.shown[d.held]
}

// waitTypes returns the short names of the messages on a wait, each name once.
func (l *layout) waitTypes(w *wait) []string {
	var types []string
	for _, m := range w.messages {
		name := shortName(l.event(m.held).Value)
		if !slices.Contains(types, name) {
			types = append(types, name)
		}
	}
	return types
}
