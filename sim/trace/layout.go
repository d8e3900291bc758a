package trace

import (
	"slices"

	"lightcone/sim"
)

// layout is a space-time diagram before rendering. Both the text and the SVG writer draw from it. Positions on the time
// axis run from 0 to 1, and lanes are numbered from 0 at the top.
type layout struct {
	sel     *selection
	axis    *axis
	o       Options
	title   string
	names   nodeNames
	looks   looks
	calm    bool   // routine events are folded
	sharing []bool // for each node: it is a client on a shared lane

	lanes []sim.NodeID
	row   []int // each node's lane, or -1 if it is not drawn

	arrows  []arrow
	hooks   []hook
	spans   []span
	glyphs  []glyph
	bands   []band
	bundles []bundle
	filters []filter
	waits   []*wait
	jobs    [][]busySpan     // by lane; nil if no processor works in the window
	waitOf  map[uint64]*wait // by the ID of a held message's Send
	notes   []string         // notes about what the diagram omits
}

// arrow is a copy of a message.
type arrow struct {
	send, end int // event indexes; send is -1 if it is not in the trace, end is -1 if the outcome is not visible
	from, to  int // lanes
	x0, x1    float64
	served    float64 // where the receiver's processor starts to work on it; 0 without a processor
	start     float64 // the fraction of the way already traveled when the window began; 0 if sent within the window
	stop      float64 // the fraction of the way that it travels; 1 if it arrives
	lost      bool
	duplicate bool
	late      bool
	altered   bool
	like      int // the number of similar messages collapsed into it
	label     string
	mark      int   // the index of its mark, or -1
	wait      *wait // where the message was held, or nil
}

// hook is a timer, from when it was set until it fired or was canceled.
type hook struct {
	row     int
	x0, x1  float64
	fired   bool
	label   string
	timeout int // the event
}

// span is a lasting state of a node.
type span struct {
	row    int
	x0, x1 float64
	state  spanState
	label  string
	disk   bool // for a crash: some state was durable and survives
	from   int  // the event that started it, or -1 if that was before the window
}

type spanState uint8

const (
	spanDown spanState = iota
	spanPaused
	spanRole
	spanImpaired // a lasting fault; drawn above all lanes if it affects the network
	spanLying
)

// impaired reports whether a span is a lasting fault during which the node keeps running.
func (s spanState) impaired() bool { return s >= spanImpaired }

// glyph is an event drawn as a symbol on its lane, or above all lanes if row is -1.
type glyph struct {
	event int
	row   int
	x     float64
	label string
	mark  int     // -1 for none
	shift float64 // in an SVG diagram: pixels below the lane; see stackFaults
}

// band is a partition. Its width on each lane is its duration.
type band struct {
	x0, x1 []float64 // per lane
	label  string
	apart  []bool // per lane: it is on the smaller side
	event  int
	healed int // the event that ends it, or -1
}

// maxLanes is the maximum number of lanes. If there are more nodes, only active ones are drawn.
const maxLanes = 48

// newLayout lays out a trace, with its lanes in the order of the nodes. It draws at most o.MaxEvents events, or limit if
// that is 0.
func newLayout(t *Trace, o Options, limit int) *layout {
	o.Sites = nil
	return layOut(t, o, limit, false)
}

// layOut is like newLayout, but groups the lanes by site. A calm layout folds routine events and, unless o.ClientLanes is
// set, has one lane for all clients of a site.
func layOut(t *Trace, o Options, limit int, calm bool) *layout {
	l := &layout{sel: chooseWith(t, o, limit, calm), o: o, looks: looksOf(t, o.Roles...), calm: calm, title: titleOf(t, o)}
	l.names = o.Names
	l.chooseLanes()
	if calm {
		l.foldRoutine()
	}
	l.placeBundles()
	l.addWaits()
	l.addMessages()
	l.addTimers()
	l.addJobs()
	l.addGlyphs()
	if !l.sel.blind {
		l.addStates()
		l.addFaultSpans()
		l.addBands()
	}
	l.placeCrosses()
	l.notes = l.sel.remarks(o, len(slices.DeleteFunc(slices.Clone(l.row), func(row int) bool { return row < 0 })))
	return l
}

// titleOf returns the title of a diagram.
func titleOf(t *Trace, o Options) string {
	for _, s := range []string{o.Title, t.Header.Title, t.Header.Scenario} {
		if s != "" {
			return s
		}
	}
	return "A run"
}

// chooseLanes gives every node a lane if there are few nodes, and otherwise only the nodes with visible events.
func (l *layout) chooseLanes() {
	n := l.sel.trace.Header.Nodes
	busy := make([]bool, n)
	for _, i := range l.sel.events() {
		if id := l.sel.trace.Events[i].Node; id != sim.Nobody {
			busy[id] = true
		}
	}
	owners := l.shareLanes()
	isClient := l.sel.trace.Header.clients()
	for id, owner := range owners {
		if l.o.Brief && !l.o.ClientLanes && isClient[id] && !busy[id] {
			continue
		}
		if owner == id && (n <= maxLanes || busy[id] || l.sharing[id]) && len(l.lanes) < maxLanes {
			l.lanes = append(l.lanes, sim.NodeID(id))
		}
	}
	l.groupLanes()
	l.row = make([]int, n)
	for id, owner := range owners {
		l.row[id] = slices.Index(l.lanes, sim.NodeID(owner))
	}
}

// laneName returns the name of a node's lane, such as "n2 eu-west-1" or "8 clients".
func (l *layout) laneName(id sim.NodeID) string {
	switch {
	case !l.sharing[id]:
		return l.names.lane(&l.sel.trace.Header, id)
	case l.siteOf(id) != "":
		return l.sharedName(id) + " in " + brief(l.siteOf(id))
	}
	return l.sharedName(id)
}

// thins reports whether the window extends past the fully recorded span.
func (l *layout) thins() bool { return l.sel.to > l.sel.extent.to }

// thinFrom returns the position on a node's lane where full recording ends and only faults and role changes remain. It
// returns 1 if the whole lane is fully recorded.
func (l *layout) thinFrom(id sim.NodeID) float64 {
	if !l.thins() {
		return 1
	}
	return l.axis.onLane(id, l.sel.extent.to)
}

func (l *layout) event(i int) *Event { return &l.sel.trace.Events[i] }

// sentence describes event i.
func (l *layout) sentence(i int) string { return narrator{l.sel.trace, l.names}.sentence(i) }

// logLine is like Trace.logLine, with the names of the nodes.
func (l *layout) logLine(i int) string { return l.event(i).Time.String() + " " + l.sentence(i) }

// markOf returns the first mark of an event, or -1.
func (l *layout) markOf(i int) int {
	if i >= 0 {
		if m := l.sel.marked[i]; len(m) > 0 {
			return m[0]
		}
	}
	return -1
}

// sharedMark returns the first mark that two events share, or -1.
func (l *layout) sharedMark(i, j int) int {
	if i < 0 || j < 0 {
		return -1
	}
	for _, m := range l.sel.marked[i] {
		for _, n := range l.sel.marked[j] {
			if m == n {
				return m
			}
		}
	}
	return -1
}

func (l *layout) addMessages() {
	hasEnd := make([]bool, len(l.sel.trace.Events)) // for each Send: a delivery or loss of it is drawn
	for i := range l.sel.trace.Events {
		e := l.event(i)
		if e.Kind != sim.Deliver && e.Kind != sim.Drop || !l.sel.shown[i] {
			continue
		}
		if s := l.sel.trace.Cause(i); s >= 0 {
			hasEnd[s] = true
		}
		l.addArrow(i)
	}
	for i := range l.sel.trace.Events {
		if e := l.event(i); e.Kind == sim.Send && l.sel.shown[i] && !hasEnd[i] {
			l.addOpen(i, e)
		}
	}
}

// addArrow adds a copy of a message that arrived or was lost.
func (l *layout) addArrow(i int) {
	e := l.event(i)
	a := arrow{send: l.sel.trace.Cause(i), end: i, from: l.row[e.From], to: l.row[e.To], x1: l.axis.at(i), stop: 1,
		duplicate: e.Copy > 0, late: l.sel.late[i], label: messageText(e), mark: -1}
	if a.from < 0 || a.to < 0 {
		return
	}
	if a.send >= 0 {
		a.x0, a.start = l.place(a.send), l.passed(a.send, e)
		a.mark = l.sharedMark(a.send, i)
		if l.sel.like != nil {
			a.like = l.sel.like[a.send]
		}
	}
	l.endAtQueue(&a, e)
	a.wait = l.waitOf[e.Link]
	_, a.altered = l.sel.trace.altered(i)
	if e.Kind == sim.Drop {
		a.lost, a.stop = true, l.stopOf(a.send, e)
	}
	l.arrows = append(l.arrows, a)
}

// passed returns the fraction of a message's transit time that had elapsed when the window began.
func (l *layout) passed(send int, end *Event) float64 {
	sent, over := l.event(send).Time, end.At
	if end.arrival() < end.Time {
		over = end.arrival()
		if over < l.sel.from {
			return 1 // the message was in the processor's queue already
		}
	}
	if sent >= l.sel.from || over <= l.sel.from {
		return 0
	}
	return float64(l.sel.from-sent) / float64(over-sent)
}

// stopOf returns how far along its path a lost copy is drawn, depending on where it was lost.
func (l *layout) stopOf(send int, e *Event) float64 {
	arrived := send < 0 || e.Time > l.event(send).Time
	switch {
	case e.Cause == sim.Dead:
		return 0.92
	case e.Cause == sim.Corrupt || arrived:
		return 0.8
	case e.Cause == sim.Overflow || e.Cause == sim.Edited || e.Cause == sim.Partition:
		return 0.35
	}
	return 0.55
}

// addOpen adds a message whose outcome is not visible, because it is still in flight or the viewing node cannot know
// it.
func (l *layout) addOpen(i int, e *Event) {
	a := arrow{send: i, end: -1, from: l.row[e.From], to: l.row[e.To], x0: l.axis.at(i), stop: 0.3, label: messageText(e), mark: -1}
	if a.from < 0 || a.to < 0 {
		return
	}
	a.wait = l.waitOf[e.ID]
	if a.wait != nil && !a.wait.released {
		return // the wait shows the message
	}
	a.x1 = a.x0
	if l.o.View == Omniscient && l.sel.trace.Header.Complete() && l.sel.to == l.sel.trace.Header.End && l.sel.beyond == 0 {
		a.x1, a.stop = 1, 0.8 // still in flight when the run ends
	}
	l.arrows = append(l.arrows, a)
}

func (l *layout) addTimers() {
	for i := range l.sel.trace.Events {
		e := l.event(i)
		if e.Kind != sim.Timeout && e.Kind != sim.TimerStopped || !l.sel.shown[i] || l.row[e.Node] < 0 {
			continue
		}
		h := hook{row: l.row[e.Node], x1: l.axis.at(i), fired: e.Kind == sim.Timeout, label: e.Value.Text, timeout: i}
		h.x0 = h.x1
		switch set := l.sel.trace.Cause(i); {
		case set >= 0:
			h.x0 = l.axis.at(set)
		case l.sel.trace.Header.Level == Full: // set before the recording began
			h.x0 = 0
		}
		l.hooks = append(l.hooks, h)
	}
}

func (l *layout) addGlyphs() {
	for i := range l.sel.trace.Events {
		e := l.event(i)
		if !l.sel.shown[i] || e.Kind == sim.Drop || e.Kind == sim.CutMade || e.Kind == sim.CutHealed {
			continue
		}
		if holdEvent(e.Kind) || isFilter(e.Impairment) && e.Impairment.Starts() {
			continue // drawn as a wait or a filter
		}
		if restart := e.Kind == sim.Init && i > 0 && l.event(i-1).Kind == sim.Recovered; restart && l.markOf(i) < 0 {
			continue // the recovery symbol covers it
		}
		if e.Impairment.Ends() && l.markOf(i) < 0 {
			continue // the end of the fault's span shows it
		}
		g := glyph{event: i, row: -1, x: l.axis.at(i), label: l.glyphLabel(i), mark: l.markOf(i)}
		if e.Node != sim.Nobody {
			g.row = l.row[e.Node]
			if g.row < 0 {
				continue
			}
		}
		l.glyphs = append(l.glyphs, g)
	}
}

// glyphLabel returns the label next to an event's symbol, or "".
func (l *layout) glyphLabel(i int) string {
	switch e := l.event(i); e.Kind {
	case sim.Note, sim.Timeout:
		return brief(e.Value.Text)
	case sim.Persist, sim.WriteLost:
		return brief(e.Text)
	case sim.Custom:
		return faultLabel(e, l.names)
	case sim.WallStepped:
		return "wall " + signed(e.Step)
	case sim.Crashed:
		label := "crash"
		if l.sharing[e.Node] {
			label = l.names.of(e.Node) + " crashes"
		}
		return label + l.sel.trace.crashDamage(i)
	case sim.Recovered:
		return "recovers"
	}
	return ""
}
