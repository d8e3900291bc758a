package trace

import (
	"lightcone/sim"
	"slices"
	"strconv"
	"strings"
)

// addStates adds crashes, pauses and roles, including those that began before the window.
func (l *layout) addStates() {
	states := make([]nodeState, len(l.lanes))
	for row := range states {
		states[row] = nodeState{down: -1, paused: -1, role: -1}
	}
	survives := map[int]bool{} // by crash
	for _, m := range l.sel.order.memories() {
		survives[m.crashed] = len(m.writes) > 0
	}
	for i := range l.sel.trace.Events {
		e := l.event(i)
		if e.Time > l.sel.to {
			break
		}
		if e.Node == sim.Nobody || l.row[e.Node] < 0 || l.sharing[e.Node] || !l.visible(i) {
			continue
		}
		l.follow(&states[l.row[e.Node]], i, survives)
	}
	for row := range states {
		l.endSpans(&states[row], row, 1)
	}
}

// visible reports whether the view includes event i, which may be before the window.
func (l *layout) visible(i int) bool {
	past, node := l.sel.past, l.event(i).Node
	return past == nil || node != sim.Nobody && l.sel.order.index[i] < past[node]
}

// nodeState holds the events that started a lane's current states, or -1 for none.
type nodeState struct {
	down, paused, role int
	disk               bool // something durable survives the crash at down
	known              bool // the trace has an earlier event on this node
}

func (l *layout) follow(s *nodeState, i int, survives map[int]bool) {
	e := l.event(i)
	row, x := l.row[e.Node], l.place(i)
	if !s.known && l.sel.trace.Header.LeftBefore > 0 {
		l.infer(row, x, i)
	}
	s.known = true
	switch e.Kind {
	case sim.BadgeSet:
		l.endRole(s, row, x)
		if e.Role != "" && !(l.calm && e.Role == "client") {
			s.role = i
		}
	case sim.Crashed:
		l.endSpans(s, row, x)
		s.down = i
		s.disk = survives[i]
	case sim.Paused:
		s.paused = i
	case sim.Recovered, sim.Resumed:
		l.endPause(s, row, x)
		l.endDown(s, row, x)
	}
}

// infer adds the state that a node must have had between the start of the recording and its first event.
func (l *layout) infer(row int, x float64, i int) {
	switch l.event(i).Kind {
	case sim.Recovered:
		l.addSpan(span{row: row, x1: x, state: spanDown, label: "down", from: i})
	case sim.Resumed:
		l.addSpan(span{row: row, x1: x, state: spanPaused, label: "paused", from: i})
	}
}

// place returns the position of event i, or 0 if the event is before the window.
func (l *layout) place(i int) float64 {
	if l.event(i).Time < l.sel.from {
		return 0
	}
	return l.axis.at(i)
}

func (l *layout) endSpans(s *nodeState, row int, x float64) {
	l.endRole(s, row, x)
	l.endPause(s, row, x)
	l.endDown(s, row, x)
}

func (l *layout) endRole(s *nodeState, row int, x float64) {
	if s.role < 0 {
		return
	}
	l.addSpan(span{row: row, x0: l.place(s.role), x1: x, state: spanRole, from: s.role})
	s.role = -1
}

func (l *layout) endPause(s *nodeState, row int, x float64) {
	if s.paused >= 0 {
		l.addSpan(span{row: row, x0: l.place(s.paused), x1: x, state: spanPaused, label: "paused", from: s.paused})
		s.paused = -1
	}
}

func (l *layout) endDown(s *nodeState, row int, x float64) {
	if s.down >= 0 {
		l.addSpan(span{row: row, x0: l.place(s.down), x1: x, state: spanDown, label: "down", disk: s.disk, from: s.down})
		s.down = -1
	}
}

// addSpan adds a span unless it ended before the window.
func (l *layout) addSpan(s span) {
	if s.x1 > s.x0 || l.sel.shown[s.from] {
		l.spans = append(l.spans, s)
	}
}

// addFaultSpans adds the lasting faults on nodes and the network, including those that began before the window.
func (l *layout) addFaultSpans() {
	for _, a := range l.sel.trace.faultSpans() {
		e := l.event(a.began)
		if e.Time > l.sel.to || !l.visible(a.began) || e.Node != sim.Nobody && l.row[e.Node] < 0 {
			continue
		}
		if isFilter(e.Impairment) {
			l.addFilter(a)
			continue
		}
		s := span{row: -1, x0: l.place(a.began), x1: 1, state: spanImpaired, from: a.began}
		if e.Node != sim.Nobody {
			s.row = l.row[e.Node]
		}
		if lies(e) {
			s.state = spanLying
		}
		if e.Time < l.sel.from {
			s.label = faultLabel(e, l.names) // its labeled symbol is outside the window
		}
		if a.healed >= 0 && l.event(a.healed).Time <= l.sel.to && l.visible(a.healed) {
			s.x1 = l.place(a.healed)
		}
		l.addSpan(s)
	}
}

// addBands adds the partitions that were active in the window.
func (l *layout) addBands() {
	if l.o.View == AsNode {
		return
	}
	var open []int
	for i := range l.sel.trace.Events {
		e := l.event(i)
		if e.Time > l.sel.to {
			break
		}
		switch e.Kind {
		case sim.CutMade:
			open = append(open, i)
		case sim.CutHealed:
			for n, c := range open {
				if l.event(c).Text == e.Text {
					if e.Time >= l.sel.from {
						l.addBand(c, i)
					}
					open = append(open[:n], open[n+1:]...)
					break
				}
			}
		}
	}
	for _, c := range open {
		l.addBand(c, -1)
	}
}

// isMadeUp reports whether a scenario has made up the name of a partition, such as cut-2 or isolate-1.n0. Such a name only ties a
// heal to its partition, which a band does by itself.
func isMadeUp(name string) bool {
	kind, rest, _ := strings.Cut(name, "-")
	number, _, _ := strings.Cut(rest, ".")
	_, err := strconv.Atoi(number)
	return err == nil && slices.Contains([]string{"cut", "isolate", "mute", "deafen"}, kind)
}

// addBand adds a partition between the events that made and healed it. If healed is -1, it extends to the end of the
// window.
func (l *layout) addBand(made, healed int) {
	e := l.event(made)
	b := band{label: partition(e.Text), event: made, healed: healed, apart: make([]bool, len(l.lanes))}
	if isMadeUp(e.Text) {
		b.label = "partition"
	}
	b.label += " " + l.names.sides(e.Cut)
	for _, id := range l.lanes {
		x0, x1 := 0.0, 1.0
		if e.Time >= l.sel.from {
			x0 = l.edge(id, made)
		}
		if healed >= 0 {
			x1 = l.edge(id, healed)
		}
		b.x0, b.x1 = append(b.x0, x0), append(b.x1, max(x0, x1))
	}
	few, rest := e.Cut.From, e.Cut.To
	if len(rest) < len(few) {
		few, rest = rest, few
	}
	for n, set := range [2][]sim.NodeID{few, rest} {
		for _, id := range set {
			if row := l.row[id]; row >= 0 {
				b.apart[row] = n == 0
			}
		}
	}
	l.bands = append(l.bands, b)
}

// edge returns the position, on a node's lane, of an event that has no lane.
func (l *layout) edge(id sim.NodeID, i int) float64 {
	if l.o.Mapping == OwnClock || l.o.Mapping == WallClock {
		return l.axis.onLane(id, l.event(i).Time)
	}
	return l.axis.at(i)
}
