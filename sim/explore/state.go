package explore

import (
	"cmp"
	"reflect"
	"regexp"
	"runtime" //det:ok only for the names of functions, which are the same in every run
	"slices"

	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// state is the search's summary of a world between two steps. The world itself is rebuilt when needed.
type state struct {
	depth  int
	zone   zone
	left   Budget
	nodes  []node
	events []event // sorted by label, in the same order as in the zone
	notes  []sim.Event

	down, paused, isolated set    // active faults from the budget
	stated                 int    // the number of scheduled faults that have happened
	held                   set    // the properties that have held
	memory                 uint64 // a hash of the properties' sim.Memory values
	past                   uint64 // a hash of the relevant history: clocks, liars, notes and what stateful properties saw
}

// node is the state of a node, as hashes.
type node struct {
	print   uint64
	handled uint64 // a hash of all steps that the node has taken
	whole   bool   // print captures the whole state
}

// event is a pending message, timer, write or scheduled fault.
type event struct {
	kind     sim.Kind // sim.Custom for a fault
	copy     uint8
	behind   bool // another event must happen first
	to, from sim.NodeID
	link     uint64

	content uint64 // a hash of the event's contents
	label   uint64 // a hash of the contents and of the event's position among the others
	since   int    // the step from which its window is measured
	window  Window
	waits   int // the step at which it was held back at a paused node, or 0
	place   int // its index in the zone before the latest step
}

func hash(words ...uint64) (h uint64) {
	for _, w := range words {
		h += w + 0x9e3779b97f4a7c15
		h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
		h = (h ^ h>>27) * 0x94d049bb133111eb
		h ^= h >> 31
	}
	return h
}

// fingerprint hashes a value that a process made. The pointer makes types with the same printed name differ.
func fingerprint(v any) uint64 { return sim.Fingerprint(&v) }

// before returns the state before the start step.
func (m *model) before() *state {
	return &state{depth: -1, zone: newZone(firstEvent), nodes: make([]node, m.cfg.Nodes), stated: m.initial()}
}

// visible returns a hash of everything that a property can see.
func (s *state) visible() uint64 {
	h := hash(uint64(s.down), uint64(s.paused), uint64(s.isolated), uint64(s.stated))
	for _, n := range s.nodes {
		h = hash(h, n.print)
		if !n.whole {
			h = hash(h, n.handled)
		}
	}
	return h
}

// key returns a hash of a state, excluding its timing constraints and its remaining fault budget.
func (m *model) key(s *state) uint64 {
	h := hash(s.visible(), s.past, s.memory, uint64(s.held&(m.eventually|m.ending)))
	for i := range s.events {
		h = hash(h, s.events[i].label)
	}
	return h
}

// reached returns the state of the driver's world after the move mv from the state from. It returns nil if too many
// events are pending.
func (d *driver) reached(from *state, mv move) *state {
	s := *from
	s.depth, s.left, s.held = from.depth+1, d.left, from.held|d.held
	var instant uint64
	if d.timed() {
		instant, mv.zone = uint64(mv.At), mv.zone.at(mv.time, mv.At)
	}
	d.noteFaults(&s, mv.Step)
	d.noteNodes(&s, mv, instant)
	s.memory = sim.Fingerprint(d.memories)
	for _, e := range d.notes {
		s.notes, s.past = append(slices.Clip(s.notes), e), hash(s.past, uint64(e.Node), fingerprint(e.Value))
	}
	if d.byPast && d.shown {
		s.past = hash(s.past, s.visible(), uint64(mv.Node), instant)
	}
	s.events = d.events(&s, mv.Step)
	if len(s.events) > maxPending {
		return nil
	}
	d.arrange(s.events)
	times := append(make([]offset, 0, firstEvent+len(s.events)), offset{from: origin}, offset{from: mv.time})
	for _, e := range s.events {
		if e.since == s.depth {
			times = append(times, after(mv.time, e.window))
		} else {
			times = append(times, offset{from: e.place})
		}
	}
	s.zone = mv.zone.of(times)
	return &s
}

// noteFaults updates the active faults.
func (d *driver) noteFaults(s *state, step Step) {
	switch step.Do {
	case Start:
		s.past = hash(uint64(d.liars), sim.Fingerprint(d.drifts))
	case Stated:
		if d.stated[s.stated].Action == (sim.Heal{}) {
			s.isolated = 0
		}
		s.stated++
	case Crash:
		s.down |= 1 << step.Node
	case Pause:
		s.paused |= 1 << step.Node
	case Isolate, Rejoin:
		s.isolated ^= 1 << step.Node
	}
	for _, id := range d.Frail {
		if d.world.View().Up(id) {
			s.down &^= 1 << id
		}
		if !d.world.View().Paused(id) {
			s.paused &^= 1 << id
		}
	}
}

// noteNodes rehashes the nodes that a move may have changed.
func (d *driver) noteNodes(s *state, mv move, instant uint64) {
	what := hash(sim.Fingerprint(mv.Do), instant)
	if mv.time >= firstEvent {
		e := &s.events[mv.time-firstEvent]
		what = hash(what, e.label)
		if !d.world.View().Connected(max(e.from, 0), max(e.to, 0)) {
			what++
		}
	}
	s.nodes = slices.Clone(s.nodes)
	for i := range s.nodes {
		if n, id := &s.nodes[i], sim.NodeID(i); mv.Node == id || mv.Node == sim.Nobody {
			n.handled = hash(n.handled, n.print, what)
			n.print, n.whole = d.world.Steer().Fingerprint(id)
		}
	}
}

// events returns the events pending after a step, in scheduling order. s.events must still hold the events from before
// the step.
func (d *driver) events(s *state, step Step) []event {
	pending := d.world.Steer().Pending()
	if s.stated < len(d.stated) {
		pending = append(pending, sim.Pending{Kind: sim.Custom, Node: sim.Nobody, From: sim.Nobody, Link: uint64(s.stated), Due: d.stated[s.stated].Time})
	}
	list := make([]event, 0, len(pending))
	var closures uint64 // among the new events
	for _, p := range pending[:min(len(pending), maxPending+1)] {
		i := slices.IndexFunc(s.events, func(e event) bool { return e.link == p.Link && e.copy == p.Copy && e.kind == p.Kind })
		if i < 0 {
			content := hash(uint64(p.Kind), uint64(p.Node), uint64(p.From), fingerprint(p.Value))
			if name, isNamed := namedFunction(p.Value); isNamed {
				content = hash(content, fingerprint(name))
			} else if p.From != sim.Nobody && untimed.HoldsFunction(p.Value) { // only the same inputs are sure to give the same closure
				closures++
				content = hash(content, s.nodes[p.From].handled, closures)
			}
			list = append(list, event{kind: p.Kind, copy: p.Copy, to: p.Node, from: p.From, link: p.Link, since: s.depth, window: d.window(p, list),
				content: content})
			continue
		}
		e := s.events[i]
		e.place = firstEvent + i
		switch {
		case step.Do == Wait && step.Node == e.to && step.Link == e.link && step.Copy == e.copy:
			e.waits = s.depth
			fallthrough
		case e.waits > 0:
			e.since, e.window = s.depth, Window{}
			if d.world.View().Paused(e.to) {
				e.window.Max = Forever
			}
		}
		list = append(list, e)
	}
	return list
}

// closureName matches the compiler's names for function literals and method values, which may capture variables.
var closureName = regexp.MustCompile(`\.func\d|-fm$|^reflect\.`)

// namedFunction returns the name of a value that is a declared function.
func namedFunction(value any) (name string, ok bool) {
	v := reflect.ValueOf(value)
	if v.Kind() != reflect.Func || v.IsNil() {
		return "", false
	}
	name = runtime.FuncForPC(v.Pointer()).Name()
	return name, !closureName.MatchString(name)
}

// window returns the range of delays for a newly scheduled event.
func (d *driver) window(p sim.Pending, older []event) Window {
	length := p.Due.Sub(d.world.Now())
	switch {
	case p.Kind == sim.Durable:
		return *d.Write
	case p.From == p.Node:
		return Window{length, length}
	}
	w := d.Delay(p.From, p.Node)
	late := func(e event) bool {
		return e.from == p.From && e.to == p.Node && e.waits == 0 && e.window.Max == Forever
	}
	if length > w.Max || d.FIFO && slices.ContainsFunc(older, late) {
		w.Max = Forever
	}
	return w
}

// arrange gives each pending event a hash (its label) and sorts the events by it, so that equal states have equal
// lists. The events must be in scheduling order.
func (m *model) arrange(events []event) {
	for i := range events {
		e := &events[i]
		var ahead, twins uint64
		for j := range events {
			o := &events[j]
			if o.to != e.to {
				continue
			}
			if e.waits > 0 && o.waits > 0 && o.waits < e.waits || j < i && e.waits == 0 && o.waits == 0 && m.queued(o, e) {
				ahead++
			}
			if j < i && e.kind == sim.Timeout && o.content == e.content {
				twins++ // matches how sim.Steering.Fingerprint distinguishes timers
			}
		}
		e.behind, e.label = ahead > 0, hash(e.content, ahead, twins, uint64(min(e.waits, 1)))
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.label, b.label) })
}

// queued reports whether two events on one node must happen in scheduling order.
func (m *model) queued(a, b *event) bool {
	switch {
	case a.kind != b.kind || a.from != b.from || a.kind == sim.Timeout:
		return false
	case a.kind == sim.Durable:
		return true
	case a.from == a.to:
		return !m.cfg.Shuffle || m.FIFO
	}
	return m.FIFO
}
