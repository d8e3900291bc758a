package trace

import (
	"bufio"
	"io"
	"strconv"

	"lightcone/sim"
)

// sliceLength is the maximum drawn length of a handler, in nanoseconds. Handlers take no time, but flows can attach
// only to slices with a duration.
const sliceLength = 1000

// writePerfetto writes JSON in the Trace Event Format (Google, "Trace Event Format", 2016), which Perfetto and Chrome's
// viewer read. Each node is a thread, each handler with its effects is a slice, and each message is a flow. Crashes and
// pauses are slices too, and partitions have their own thread.
//
// Times are true time, in microseconds with three decimals. A handler is drawn at most 1 µs long, and simultaneous
// handlers on one node split that length.
func writePerfetto(w io.Writer, t *Trace) error {
	p := &perfetto{trace: t, order: NewOrder(t), out: bufio.NewWriter(w)}
	p.place()
	p.tie()
	p.out.WriteString(`{"displayTimeUnit":"ns","otherData":{"scenario":`)
	p.string(t.Header.Scenario)
	p.out.WriteString(`,"seed":"` + strconv.FormatUint(t.Header.Seed, 10) + `","digest":`)
	p.string(t.Header.Digest)
	if record := t.stretchWords(); record != "" {
		p.out.WriteString(`,"record":`)
		p.string(record)
	}
	p.out.WriteString(`},"traceEvents":[`)
	p.names()
	for i := range t.Events {
		p.event(i)
	}
	p.endSpans()
	p.out.WriteString("\n]}\n")
	return p.out.Flush()
}

type perfetto struct {
	trace  *Trace
	order  *Order
	out    *bufio.Writer
	any    bool
	start  []sim.Time    // each event's drawn start time
	length []int64       // each slice's length, in nanoseconds
	leave  map[int][]int // for each slice, the deliveries of the messages sent in it
	cuts   []openCut
}

type openCut struct {
	cut, label string
	id         int
}

// place computes each event's position. Slices that start on a lane at the same time split the space before the next
// event, because viewers treat overlapping slices as nested.
func (p *perfetto) place() {
	events := p.trace.Events
	p.start, p.length = make([]sim.Time, len(events)), make([]int64, len(events))
	for i := range events {
		p.start[i] = events[i].Time
	}
	for id := range sim.NodeID(p.trace.Header.Nodes) {
		for lane := p.order.Lane(id); len(lane) > 0; {
			now, n := events[lane[0]].Time, 0
			for n < len(lane) && events[lane[n]].Time == now {
				n++
			}
			room := int64(sliceLength)
			if n < len(lane) {
				room = min(room, int64(events[lane[n]].Time-now))
			}
			p.share(lane[:n], room)
			lane = lane[n:]
		}
	}
	p.delayUntilSent()
}

// delayUntilSent moves a delivery that takes no time behind its send, together with the events that follow on its lane.
// Perfetto discards an arrow that runs backward.
func (p *perfetto) delayUntilSent() {
	earliest := map[sim.NodeID]sim.Time{} // the end of the lane's latest slice that was moved
	moved := map[sim.NodeID]sim.Time{}    // how far the lane's latest slice was moved
	for i, e := range p.trace.Events {
		if !p.isSlice(i) {
			if e.Time < earliest[e.Node] {
				p.start[i] += moved[e.Node]
			}
			continue
		}
		start := max(p.start[i], earliest[e.Node])
		if send := p.order.Sent(i); send >= 0 {
			start = max(start, p.start[send])
		}
		moved[e.Node] = start - p.start[i]
		if start > p.start[i] {
			earliest[e.Node] = start + sim.Time(p.length[i])
		}
		p.start[i] = start
	}
}

// share positions the simultaneous events of one lane. An event that is not a slice goes at the start of the previous
// slice, or at that slice's end if it ends a span.
func (p *perfetto) share(together []int32, room int64) {
	slices, begun := int64(0), int64(0)
	for _, i := range together {
		if p.isSlice(int(i)) {
			slices++
		}
	}
	each := room / max(slices, 1)
	for _, i := range together {
		at := begun
		switch k := p.trace.Events[i].Kind; {
		case p.isSlice(int(i)):
			begun++
			p.length[i] = each
		case k != sim.Recovered && k != sim.Resumed:
			at = max(begun-1, 0)
		}
		p.start[i] += sim.Time(at * each)
	}
}

// isSlice reports whether an event is drawn as a slice: a handler, a send after its handler, or a lasting state.
func (p *perfetto) isSlice(i int) bool {
	switch p.trace.Events[i].Kind {
	case sim.Init, sim.Timeout, sim.Deliver, sim.Durable, sim.Crashed, sim.Paused:
		return true
	case sim.Send:
		h := p.order.Handler(i)
		return h < 0 || p.trace.Events[h].Time < p.trace.Events[i].Time
	}
	return false
}

// tie finds the slice in which each delivered message was sent.
func (p *perfetto) tie() {
	p.leave = map[int][]int{}
	for i := range p.trace.Events {
		send := p.order.Sent(i)
		if send < 0 {
			continue
		}
		from := p.order.Handler(send)
		if p.isSlice(send) {
			from = send
		}
		p.leave[from] = append(p.leave[from], i)
	}
}

func (p *perfetto) string(s string) { p.out.Write(appendString(nil, s)) }

// begin writes the fields common to all events. The thread ID is the node's number plus 1, or 0 for no node.
func (p *perfetto) begin(phase, name, category string, id sim.NodeID, at sim.Time) {
	if p.any {
		p.out.WriteByte(',')
	}
	p.any = true
	p.out.WriteString("\n" + `{"ph":"` + phase + `","pid":1,"tid":` + strconv.Itoa(int(id)+1) + `,"ts":` + microseconds(int64(at)) + `,"name":`)
	p.string(name)
	if category != "" {
		p.out.WriteString(`,"cat":"` + category + `"`)
	}
}

// microseconds formats nanoseconds as microseconds, without rounding.
func microseconds(ns int64) string {
	rest := strconv.FormatInt(ns%1000+1000, 10)
	return strconv.FormatInt(ns/1000, 10) + "." + rest[1:]
}

func (p *perfetto) end(more string) { p.out.WriteString(more + "}") }

// names writes the names and sort order of the threads.
func (p *perfetto) names() {
	p.begin("M", "process_name", "", sim.Nobody, 0)
	p.out.WriteString(`,"args":{"name":`)
	p.string(titleOf(p.trace, Options{}))
	p.end("}")
	for id := sim.Nobody; int(id) < p.trace.Header.Nodes; id++ {
		name := "network"
		if id != sim.Nobody {
			name = p.trace.Header.Lane(id)
		}
		p.begin("M", "thread_name", "", id, 0)
		p.out.WriteString(`,"args":{"name":`)
		p.string(name)
		p.end("}")
		p.begin("M", "thread_sort_index", "", id, 0)
		p.end(`,"args":{"sort_index":` + strconv.Itoa(int(id)+1) + "}")
	}
}

func (p *perfetto) event(i int) {
	e := &p.trace.Events[i]
	switch e.Kind {
	case sim.Init, sim.Timeout, sim.Deliver, sim.Durable, sim.Send:
		if p.isSlice(i) {
			p.slice(i)
		}
	case sim.Drop:
		p.loss(i)
	case sim.Held, sim.Released:
		p.begin("i", p.trace.Sentence(i), e.Kind.String(), sim.Nobody, e.Time)
		p.end(`,"s":"t"`)
	case sim.CutMade:
		label := partition(e.Text) + ": " + nodeNames(nil).sides(e.Cut)
		p.cuts = append(p.cuts, openCut{e.Text, label, i + 1})
		p.async("b", label, i+1, e.Time)
	case sim.CutHealed:
		p.heal(e)
	case sim.Crashed, sim.Paused:
		p.span(i)
	case sim.Note, sim.BadgeSet, sim.WallStepped, sim.Custom, sim.WriteLost:
		p.begin("i", p.trace.Sentence(i), e.Kind.String(), e.Node, p.start[i])
		p.end(`,"s":"t"`)
	}
}

// slice writes a slice, followed immediately by the ends of its flows, because a viewer attaches a flow to the most
// recently started slice.
func (p *perfetto) slice(i int) {
	e := &p.trace.Events[i]
	p.begin("X", p.trace.Sentence(i), e.Kind.String(), e.Node, p.start[i])
	p.end(`,"dur":` + microseconds(p.length[i]) + `,"args":{"event":` + strconv.FormatUint(e.ID, 10) + "}")
	if p.order.Sent(i) >= 0 {
		p.begin("f", messageText(e), "message", e.Node, p.start[i])
		p.end(`,"id":` + strconv.Itoa(i+1) + `,"bp":"e"`)
	}
	for _, delivery := range p.leave[i] {
		p.begin("s", messageText(&p.trace.Events[delivery]), "message", e.Node, p.start[i])
		p.end(`,"id":` + strconv.Itoa(delivery+1))
	}
}

// loss writes a lost copy on its sender's thread, at the time of the loss.
func (p *perfetto) loss(i int) {
	e := &p.trace.Events[i]
	at := e.At
	if s := p.trace.Cause(i); s >= 0 && at == p.trace.Events[s].Time {
		at = p.start[s]
	}
	p.begin("i", "lost: "+e.Cause.String(), "fault", e.From, at)
	p.out.WriteString(`,"s":"t","args":{"what":`)
	p.string(p.trace.Sentence(i))
	p.end("}")
}

// span writes a period during which a node was down or paused.
func (p *perfetto) span(i int) {
	e := &p.trace.Events[i]
	name, over := "down", sim.Recovered
	if e.Kind == sim.Paused {
		name, over = "paused", sim.Resumed
	}
	until := max(p.trace.extent().until, p.start[i])
	for _, next := range p.order.Lane(e.Node)[p.order.Index(i)+1:] {
		if k := p.trace.Events[next].Kind; k == over || e.Kind == sim.Paused && k == sim.Crashed {
			until = p.start[next]
			break
		}
	}
	p.begin("X", name, "fault", e.Node, p.start[i])
	p.end(`,"dur":` + microseconds(int64(until-p.start[i])))
}

// async writes the start or end of a partition. Partitions may overlap, and a viewer matches start and end by name.
func (p *perfetto) async(phase, name string, id int, at sim.Time) {
	p.begin(phase, name, "partition", sim.Nobody, at)
	p.end(`,"id":` + strconv.Itoa(id))
}

func (p *perfetto) heal(e *Event) {
	for n, c := range p.cuts {
		if c.cut == e.Text {
			p.async("e", c.label, c.id, e.Time)
			p.cuts = append(p.cuts[:n], p.cuts[n+1:]...)
			return
		}
	}
}

// endSpans ends the partitions that were still active at the end of the trace.
func (p *perfetto) endSpans() {
	for _, c := range p.cuts {
		p.async("e", c.label, c.id, p.trace.extent().until)
	}
}
