package trace

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/draw/svg"
	"lightcone/internal/exercise/given"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// The dimensions of a textbook diagram, in pixels.
const (
	bookLaneGap = 104.0
	bookStep    = 40.0 // the least distance between successive events
	bookDot     = 4.5  // the radius of an event
	bookFont    = 13.0
	bookLine    = 15.0 // the height of a line of text
)

// bookStyle uses its own classes, because a report embeds several diagrams in one page.
const bookStyle = `
.book{font-family:system-ui,-apple-system,"Segoe UI",Helvetica,Arial,sans-serif;font-size:13px;fill:var(--ink);text-anchor:middle;paint-order:stroke;stroke:var(--bg);stroke-width:3px;stroke-linejoin:round}
.bookname{font-weight:600}.booktitle{font-size:16px;font-weight:600;text-anchor:start}.paper{fill:var(--bg)}
.bookline{fill:none;stroke:var(--ink);stroke-width:1.3}.bookdot{fill:var(--ink)}.booklost{fill:none;stroke:var(--lost);stroke-width:1.6}
`

// isTextbook reports whether a trace is a given execution that lines, dots and arrows can show in full. Other faults than
// lost messages need the symbols of the ordinary diagram, and so does an option that selects events or a time scale.
func isTextbook(t *Trace, o Options) bool {
	selects := o.From != 0 || o.To != 0 || o.MaxEvents != 0 || o.View != Omniscient
	if selects || o.Full || o.Mapping != TrueTime || len(o.Marks) > 0 || len(o.Logs) > 0 || t.Header.LeftBefore+t.Header.LeftAfter > 0 {
		return false
	}
	if !slices.ContainsFunc(t.Events, func(e Event) bool { return e.Value.Type == given.StampedType }) {
		return false
	}
	noted := map[sim.NodeID]sim.Time{} // the time of each node's latest event
	for i := range t.Events {
		e := &t.Events[i]
		if e.Message() && e.Value.Type != given.MessageType || e.Kind.Fault() && e.Kind != sim.Drop {
			return false
		}
		if e.Value.Type == given.StampedType {
			noted[e.Node] = e.Time
		}
		if at, ok := noted[e.Node]; e.Kind == sim.Send && (!ok || at != e.Time) {
			return false // the message waited for a disk or a processor, so its arrow does not start at a dot
		}
	}
	return true
}

// textbook is the diagram of a given execution. It shows the order of events, and has no time axis.
type textbook struct {
	*canvas
	trace   *Trace
	names   nodeNames
	heading []string
	left    float64 // where the lanes begin
	top     float64 // the y position of the first lane
	width   float64
	dots    []bookEvent
	crowded int // the number of labels that found no clear place
}

// bookEvent is the dot of an event.
type bookEvent struct {
	given.Stamped
	node  sim.NodeID
	index int // of its note in the trace
	at    point
}

func (e *bookEvent) width() float64 {
	return mul(max(textWidth(e.Label), textWidth(e.Stamp)), 1.1*bookFont/labelSize) // bold text is wider
}

// drawTextbook draws a diagram that is at least o.Width wide.
func drawTextbook(t *Trace, o Options) *textbook {
	b := &textbook{canvas: newCanvas(), trace: t, names: o.Names}
	b.placeEvents(float64(o.Width))
	b.top = 56
	if o.Title != "" || t.Header.Title != "" { // an exam has no use for the name of a file
		b.heading = wrap(titleOf(t, o), b.width-32, 17)
		b.top += mul(20, float64(len(b.heading))) + 8
	}
	for i := range b.dots {
		b.dots[i].at.y = b.laneY(b.dots[i].node)
	}
	height := b.laneY(sim.NodeID(t.Header.Nodes-1)) + 56
	inFlight := 0
	b.eachInFlight(func(*bookEvent, sim.NodeID) { inFlight++ })
	if inFlight > 0 {
		height += bookLine
	}
	b.Begin("lightcone", b.width, height, titleOf(t, o), b.describe(), svg.Markup(colored(scoped(bookStyle))))
	b.rect("paper", point{}, b.width, height)
	for i, line := range b.heading {
		b.text("book booktitle", point{16, 28 + mul(20, float64(i))}, line)
	}
	for id := range sim.NodeID(t.Header.Nodes) {
		y := b.laneY(id)
		b.text("book bookname", point{b.left / 2, y + 4}, b.names.of(id))
		b.path("bookline", point{b.left, y}, point{b.width - 12, y})
	}
	b.drawCut()
	b.drawMessages()
	if inFlight > 0 {
		b.drawInFlight()
		b.text("book", point{b.width / 2, height - 8}, "dashed arrow: still in flight at the end")
	}
	for i := range b.dots {
		b.drawEvent(&b.dots[i])
	}
	b.Put("</svg>")
	return b
}

func (b *textbook) laneY(id sim.NodeID) float64 { return b.top + mul(bookLaneGap, float64(id)) }

// placeEvents spaces the events so that every label has room, and then stretches them to the wanted width, if it is larger.
func (b *textbook) placeEvents(wanted float64) {
	for id := range sim.NodeID(b.trace.Header.Nodes) {
		b.left = max(b.left, 32+textWidth(b.names.of(id)))
	}
	x := 0.0
	free := make([]float64, b.trace.Header.Nodes) // on each lane, where the last label may end
	for i := range b.trace.Events {
		e := &b.trace.Events[i]
		if e.Value.Type != given.StampedType {
			continue
		}
		dot := bookEvent{Stamped: given.ParseStamped(e.Value.Text), node: e.Node, index: i}
		x = max(x+bookStep, free[e.Node]+dot.width()/2)
		for b.arrowHitsDot(i, x) {
			x += bookStep / 2
		}
		free[e.Node] = x + dot.width()/2 + 12
		dot.at.x = x
		b.dots = append(b.dots, dot)
	}
	span := max(x+bookStep, slices.Max(free)) + 12
	b.width = max(wanted, b.left+span, minWidth)
	for i := range b.dots {
		b.dots[i].at.x = b.left + mul(b.dots[i].at.x, (b.width-b.left)/span)
	}
}

// arrowHitsDot reports whether the arrow to a note, if its dot were at x, would run through a dot on a lane between. It
// would then look like two messages.
func (b *textbook) arrowHitsDot(note int, x float64) bool {
	events := b.trace.Events
	handler := note
	for handler > 0 && events[handler].Kind != sim.Deliver && events[handler].Kind != sim.Timeout {
		handler--
	}
	deliver := &events[handler]
	if deliver.Kind != sim.Deliver {
		return false
	}
	send, _ := b.dotsAround(deliver.From, b.trace.Cause(handler))
	return send != nil && slices.ContainsFunc(b.dots, func(dot bookEvent) bool {
		share := float64(dot.node-send.node) / float64(deliver.To-send.node)
		return 0 < share && share < 1 && math.Abs(send.at.x+mul(share, x-send.at.x)-dot.at.x) < 2*bookDot
	})
}

// dotsAround returns a node's last event before an index of the trace, and its first one after it. Either may be nil.
func (b *textbook) dotsAround(node sim.NodeID, index int) (before, after *bookEvent) {
	for i := range b.dots {
		switch dot := &b.dots[i]; {
		case dot.node != node:
		case dot.index > index:
			return before, dot
		default:
			before = dot
		}
	}
	return before, nil
}

// eachMessage calls f for each copy of a message that arrived or was lost. receive is nil if the copy was lost.
func (b *textbook) eachMessage(f func(send, receive *bookEvent, to sim.NodeID)) {
	for i := range b.trace.Events {
		e := &b.trace.Events[i]
		sent := b.trace.Cause(i)
		if e.Kind != sim.Deliver && e.Kind != sim.Drop || sent < 0 {
			continue
		}
		// A process notes an event after its delivery and before its sends.
		send, _ := b.dotsAround(e.From, sent)
		var receive *bookEvent
		if e.Kind == sim.Deliver {
			_, receive = b.dotsAround(e.To, i)
		}
		if send != nil {
			f(send, receive, e.To)
		}
	}
}

func (b *textbook) drawMessages() {
	b.eachMessage(func(send, receive *bookEvent, to sim.NodeID) {
		if receive == nil {
			end := point{send.at.x + 24, b.laneY(to) + math.Copysign(bookLaneGap/3, send.at.y-b.laneY(to))}
			b.path("booklost", send.at, end)
			b.path("booklost", point{end.x - 5, end.y - 5}, point{end.x + 5, end.y + 5})
			b.path("booklost", point{end.x - 5, end.y + 5}, point{end.x + 5, end.y - 5})
			b.canvas.trace(send.at, end)
			b.take(end.x-5, end.y-5, 10, 10)
			return
		}
		d, _ := send.at.direction(receive.at)
		tip := receive.at.along(d, -bookDot, 0)
		b.path("bookline", send.at, tip.along(d, -8, 0))
		b.polygon("bookdot", tip, tip.along(d, -11, 4), tip.along(d, -11, -4))
		b.canvas.trace(send.at, tip)
		b.canvas.trace(tip.along(d, -11, 4), tip)
		b.canvas.trace(tip.along(d, -11, -4), tip)
	})
}

// eachInFlight calls f for each message that had neither arrived nor been lost by the end of the run.
func (b *textbook) eachInFlight(f func(send *bookEvent, to sim.NodeID)) {
	ended := make([]bool, len(b.trace.Events))
	for i, e := range b.trace.Events {
		if sent := b.trace.Cause(i); sent >= 0 && (e.Kind == sim.Deliver || e.Kind == sim.Drop) {
			ended[sent] = true
		}
	}
	for i, e := range b.trace.Events {
		if e.Kind != sim.Send || ended[i] {
			continue
		}
		if send, _ := b.dotsAround(e.From, i); send != nil {
			f(send, e.To)
		}
	}
}

// drawInFlight draws dashed arrows that stop short of their lanes. Without them, sends would look like local events.
func (b *textbook) drawInFlight() {
	b.eachInFlight(func(send *bookEvent, to sim.NodeID) {
		tip := point{min(send.at.x+bookStep, b.width-12), b.laneY(to) + math.Copysign(bookLaneGap/2, send.at.y-b.laneY(to))}
		d, _ := send.at.direction(tip)
		b.Put(`<path class="bookline" stroke-dasharray="4 3" d="M%v"/>`, coordinates([]point{send.at, tip}, " ", "L"))
		b.polygon("bookdot", tip, tip.along(d, -11, 4), tip.along(d, -11, -4))
		b.canvas.trace(send.at, tip)
	})
}

// drawEvent draws a dot, with its name and stamp.
func (b *textbook) drawEvent(e *bookEvent) {
	b.circle("bookdot", e.at, bookDot)
	at := b.placeLabel(e)
	b.text("book bookname", point{at.x, at.y + 12}, e.Label)
	if e.Stamp != "" {
		b.text("book", point{at.x, at.y + 12 + bookLine}, e.Stamp)
	}
}

// describe returns the diagram's alternative text, from which a student can solve the exercise.
func (b *textbook) describe() string {
	sentences := []string{"Space-time diagram of " + prose.Count(b.trace.Header.Nodes, "node") + "."}
	for id := range sim.NodeID(b.trace.Header.Nodes) {
		var events []string
		for _, dot := range b.dots {
			if dot.node == id {
				events = append(events, dot.String())
			}
		}
		if len(events) > 0 {
			sentences = append(sentences, fmt.Sprintf("Events of %s: %s.", b.names.of(id), strings.Join(events, ", ")))
		}
	}
	b.eachMessage(func(send, receive *bookEvent, to sim.NodeID) {
		if receive == nil {
			sentences = append(sentences, fmt.Sprintf("A message from %s to %s is lost.", send.Name(), b.names.of(to)))
		} else {
			sentences = append(sentences, fmt.Sprintf("A message goes from %s to %s.", send.Name(), receive.Name()))
		}
	})
	b.eachInFlight(func(send *bookEvent, to sim.NodeID) {
		sentences = append(sentences, fmt.Sprintf("A message from %s to %s is still in flight.", send.Name(), b.names.of(to)))
	})
	sentences = append(sentences, b.describeCut()...)
	return strings.Join(sentences, " ")
}
