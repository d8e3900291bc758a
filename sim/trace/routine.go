package trace

import (
	"slices"
	"strings"
	"unicode"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// weight says how much an event tells the reader of a diagram.
type weight uint8

const (
	news     weight = iota // always drawn
	steady                 // one of many of its type; drawn unless the view is busy
	repeated               // says nothing new; drawn only on request
)

const (
	manyOfType  = 20  // from this many on, the messages, notes or writes of one type are steady
	periodicRun = 3   // a periodic message is a repeat after this many predecessors that differ only in numbers
	busyView    = 120 // with more steady events than this in view, they are folded too; half as many if there are clients
	minBand     = 3   // the fewest messages in a band
)

// routine classifies the events of a trace, from the trace alone, so that the rule works for any protocol:
//
//   - A message is news if it is marked or altered, if the handler that sends or receives it changes a role, if its type
//     is rare, or if it is the first of its type on its link.
//   - A message is repeated if it has the same text as the previous one of its type on its link, and its handlers leave
//     no note, write or status. So is a message from a periodic timer whose text differs only in numbers, and
//     one that a partition or a crash stops as it did the previous one.
//   - Any other message is steady. A reply is never more routine than its request.
//   - A timer matters as much as what its handler does. A type of message that nodes send only to themselves is
//     internal, and never drawn.
//
// Routine messages belong to the band of their sender and period, and replies to the band of their request. A period
// ends at a fault, when the sender changes its role, and when it falls silent.
type routine struct {
	weight []weight // for each event
	hub    []int32  // for each Send: the node whose band it belongs to
	period []int32  // for each Send; 0 if it is internal
	busy   int      // the most steady events that a view draws
}

// effects summarizes what a handler did.
type effects struct {
	role  bool // it changed its node's role
	state bool // it left a note, a write or a status
}

// series is the state of the messages of one type on one link.
type series struct {
	text    string
	similar int  // the number of consecutive predecessors that differ only in numbers
	arrived bool // a message with this text has arrived
	blocked bool // a partition or a crash stopped the last one
}

// classifier holds the state of findRoutine.
type classifier struct {
	routine
	order  *Order
	events []Event
	client []bool
	did    []effects    // for each handler
	ends   []int32      // for each Send: its first delivery, or else its loss, or else 0
	pinned []bool       // for each event: it is news whatever it says
	types  []*eventType // for each Send, Note and Persist
}

// eventType describes all events that typeName gives one name.
type eventType struct {
	name    string
	count   int
	travels bool // such messages go to other nodes
}

// findRoutine classifies the events of the order's trace.
func findRoutine(o *Order, marks []Mark) *routine {
	n := len(o.trace.Events)
	c := &classifier{
		routine: routine{make([]weight, n), make([]int32, n), make([]int32, n), busyView},
		order:   o, events: o.trace.Events, client: o.trace.Header.clients(),
		did: make([]effects, n), ends: make([]int32, n), pinned: make([]bool, n), types: make([]*eventType, n),
	}
	for _, m := range marks {
		for _, id := range m.Events {
			if i, ok := o.trace.Index(id); ok {
				c.pinned[i] = true
			}
		}
	}
	if slices.Contains(c.client, true) {
		c.busy /= 2
	}
	changes := c.survey()
	c.weighMessages()
	c.assignPeriods(changes)
	c.weighOthers()
	return &c.routine
}

// typeName returns the name under which a Send, Note or Persist is counted.
func typeName(e *Event) string {
	switch e.Kind {
	case sim.Send:
		return kindOf(e.Value)
	case sim.Note:
		return "note " + e.Value.Type
	}
	return "disk write"
}

// survey finds the effects of handlers and the fates of messages, and counts types. It returns the role changes.
func (c *classifier) survey() (changes []bool) {
	changes = make([]bool, len(c.events))
	roles := map[sim.NodeID]string{}
	types := map[string]*eventType{}
	for i := range c.events {
		e, h := &c.events[i], c.order.Handler(i)
		switch e.Kind {
		case sim.Send, sim.Note, sim.Persist:
			name := typeName(e)
			t := types[name]
			if t == nil {
				t = &eventType{name: name}
				types[name] = t
			}
			t.count++
			t.travels = t.travels || e.From != e.To
			c.types[i] = t
		case sim.BadgeSet:
			before, known := roles[e.Node]
			changes[i], roles[e.Node] = known && before != e.Role, e.Role
		case sim.Held:
			if s := c.order.trace.Cause(i); s >= 0 {
				c.pinned[s] = true // a band would not show how late the message arrives
			}
		case sim.Deliver, sim.Drop:
			if s := c.order.trace.Cause(i); s >= 0 {
				if c.ends[s] == 0 || e.Kind == sim.Deliver && c.events[c.ends[s]].Kind == sim.Drop {
					c.ends[s] = int32(i)
				}
				_, altered := c.order.trace.altered(i)
				c.pinned[s] = c.pinned[s] || c.pinned[i] || altered
			}
		}
		if h < 0 {
			continue
		}
		c.did[h].state = c.did[h].state || e.Kind == sim.Note || e.Kind == sim.Persist || e.Kind == sim.BadgeSet
		if changes[i] || c.pinned[i] && e.Kind == sim.Note {
			c.did[h].role = true
			if s := c.order.Sent(h); s >= 0 {
				c.pinned[s] = true
			}
		}
	}
	return changes
}

// origin returns the handler that led to a Send, looking past one message from the node to itself, or -1.
func (c *classifier) origin(send int) int {
	h := c.order.sender(send)
	if h >= 0 {
		if s := c.order.Sent(h); s >= 0 && c.events[s].From == c.events[s].To {
			return c.order.sender(s)
		}
	}
	return h
}

// request returns the Send that the given Send replies to, or -1.
func (c *classifier) request(send int) int {
	if h := c.origin(send); h >= 0 {
		if s := c.order.Sent(h); s >= 0 && c.events[s].From == c.events[send].To && c.hub[s] == int32(c.events[s].From) {
			return s
		}
	}
	return -1
}

// group returns the node, or Nobody for any client.
func (c *classifier) group(id sim.NodeID) sim.NodeID {
	if c.client[id] {
		return sim.Nobody
	}
	return id
}

func (c *classifier) weighMessages() {
	all := map[link]*series{}
	for i := range c.events {
		e := &c.events[i]
		if e.Kind != sim.Send {
			continue
		}
		l := link{c.group(e.From), c.group(e.To), c.types[i].name}
		if !c.types[i].travels {
			c.weight[i], c.hub[i] = repeated, int32(sim.Nobody)
			continue
		}
		s, known := all[l]
		if !known {
			s = &series{}
			all[l] = s
		}
		var did effects
		periodic := false
		if h := c.origin(i); h >= 0 {
			did, periodic = c.did[h], c.events[h].Kind == sim.Timeout
		}
		request := c.request(i)
		c.hub[i] = int32(e.From)
		if request >= 0 {
			c.hub[i], periodic = c.hub[request], c.weight[request] == repeated
		}
		end := int(c.ends[i])
		arrives := c.events[end].Kind == sim.Deliver && end > 0
		blocked := c.events[end].Cause == sim.Partition || c.events[end].Cause == sim.Dead
		quiet := !did.state && !(arrives && c.did[end].state)
		same := known && s.text == e.Value.Text
		if s.similar++; !same && (!quiet || !sameButNumbers(s.text, e.Value.Text)) {
			s.similar = 0
		}
		switch {
		case c.pinned[i] || did.role || !known:
		case blocked && s.blocked, quiet && (same && (s.arrived || !arrives) || periodic && s.similar >= periodicRun):
			c.weight[i] = repeated
		case c.types[i].count >= manyOfType:
			c.weight[i] = steady
		}
		if request >= 0 {
			c.weight[i] = min(c.weight[i], c.weight[request])
		}
		s.text, s.blocked, s.arrived = e.Value.Text, blocked, arrives || same && s.arrived
	}
}

// sameButNumbers reports whether two texts differ only in their digits.
func sameButNumbers(a, b string) bool {
	drop := func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}
	return strings.Map(drop, a) == strings.Map(drop, b)
}

// assignPeriods numbers the periods, and gives one to each Send.
func (c *classifier) assignPeriods(changes []bool) {
	type sender struct {
		period  int32
		began   int // the event
		last    sim.Time
		longest sim.Time // the longest silence within a period
		gaps    int
	}
	senders := map[sim.NodeID]sender{}
	periods, fault := int32(0), -1
	for i := range c.events {
		switch e := &c.events[i]; {
		case e.Kind >= sim.Crashed && !holdEvent(e.Kind):
			fault = i
		case changes[i]:
			delete(senders, e.Node)
		case e.Kind != sim.Send || c.hub[i] == int32(sim.Nobody):
		case c.hub[i] != int32(e.From):
			c.period[i] = c.period[c.request(i)]
		default:
			s := senders[c.group(e.From)]
			gap := e.Time - s.last
			if s.period == 0 || s.began < fault || s.gaps >= minBand && gap/8 > s.longest {
				periods++
				s.period, s.began, s.gaps = periods, i, 0
			} else if gap > 0 {
				s.longest, s.gaps = max(s.longest, gap), s.gaps+1
			}
			s.last, c.period[i] = e.Time, s.period
			senders[c.group(e.From)] = s
		}
	}
}

// announcesNext reports whether a Custom event only announces the crash or the partition that follows.
func (c *classifier) announcesNext(i int) bool {
	switch c.events[i].Action().(type) {
	case sim.Picked, sim.LoseDisk, sim.OldDisk:
		next := &c.events[min(i+1, len(c.events)-1)]
		return next.Time == c.events[i].Time && (next.Kind == sim.CutMade || next.Kind == sim.Crashed)
	}
	return false
}

// weighOthers weighs the events that are not Sends.
func (c *classifier) weighOthers() {
	for i := range c.events {
		e, h, cause := &c.events[i], c.order.Handler(i), c.order.trace.Cause(i)
		switch e.Kind {
		case sim.Deliver, sim.Drop, sim.Durable:
			if cause >= 0 {
				c.weight[i] = c.weight[cause]
			}
		case sim.Note, sim.Persist:
			if e.Value.Type == logType { // log lines share a type, but each may say something new
				break
			}
			if c.types[i].count >= manyOfType && (h < 0 || !c.did[h].role || e.Kind == sim.Persist) {
				c.weight[i] = steady
			}
		case sim.Custom:
			if c.announcesNext(i) {
				c.weight[i] = repeated
			}
		case sim.TimerSet, sim.TimerStopped, sim.Timeout:
			if !c.did[i].role {
				c.weight[i] = repeated
			}
		}
		if c.pinned[i] && (e.Kind != sim.Send || c.period[i] > 0) {
			c.weight[i] = news
		}
		if (e.Kind == sim.Send || e.Kind == sim.Note) && h >= 0 && c.events[h].Kind == sim.Timeout {
			c.weight[h] = min(c.weight[h], c.weight[i])
		}
	}
	for i := range c.events {
		if c.events[i].Kind != sim.Timeout {
			continue
		}
		if set := c.order.trace.Cause(i); set >= 0 {
			c.weight[set] = min(c.weight[set], c.weight[i])
		}
	}
}

// clients reports for each node whether its lane is named as a client's ("client", "client eu", "user 3").
func (h *Header) clients() []bool {
	is := make([]bool, h.Nodes)
	for id := range is {
		is[id] = h.clientWord(sim.NodeID(id)) != ""
	}
	return is
}

// clientWord returns "client" or "user" if a node's label starts with that word, and otherwise "".
func (h *Header) clientWord(id sim.NodeID) string {
	if int(id) >= len(h.Lanes) {
		return ""
	}
	word, _, _ := strings.Cut(h.Lanes[id], " ")
	if word != "client" && word != "user" {
		return ""
	}
	return word
}

// shortName returns the type of a message in a word or two: the leading word of its text, or else its Go type. A text
// that starts with a request number keeps two words, so "#12 put x 5" gives "put x". The name of a refusal ends in
// refusedSuffix.
func shortName(v Value) string {
	text, numbered := v.Text, strings.HasPrefix(v.Text, "#")
	if numbered {
		_, text, _ = strings.Cut(text, " ")
	}
	wordEnd := func(s string) int {
		return len(s) - len(strings.TrimLeftFunc(s, isWordRune))
	}
	end := wordEnd(text)
	if first := text[:end]; (numbered || first == "not" || first == "no") && strings.HasPrefix(text[end:], " ") {
		end += 1 + wordEnd(text[end+1:])
	}
	if strings.HasPrefix(text[end:], "?") { // "decision?" is not a decision
		end++
	}
	name := strings.TrimSpace(text[:end])
	if strings.IndexFunc(name, unicode.IsLetter) != 0 {
		goType, _, _ := strings.Cut(v.Type, "[")
		_, name, _ = strings.Cut(goType, ".")
		if name == "" || v.Type == "sim.Words" {
			name = brief(v.Text)
		}
	}
	if name == "" {
		return "message"
	}
	name = spell.Shorten(name, 28, ellipsis)
	if !numbered && isRefusal(v) { // a numbered text may end in a client's data
		return name + refusedSuffix
	}
	return name
}

func isWordRune(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '-' || r == '_'
}

// refusedSuffix is also known to viewer/words.js.
const refusedSuffix = " (refused)"

// isRefusal reports whether a message says no in its details, as "Vote{term 2, no}" does. Its leading word is then the same
// as if it said yes.
func isRefusal(v Value) bool {
	text := strings.TrimSuffix(v.Text, "}")
	for _, answer := range [...]string{", no", ", refused", ", rejected"} {
		if strings.HasSuffix(text, answer) {
			return true
		}
	}
	// A struct without a String method shows its fields. These two are in the Raft paper.
	return strings.Contains(text, "Granted:false") || strings.Contains(text, "Success:false")
}

// kindOf returns the name under which a band counts a message: its short name, without the key of a request.
func kindOf(v Value) string { return withoutKey(shortName(v)) }

func withoutKey(name string) string {
	if first, _, _ := strings.Cut(name, " "); first != "not" && first != "no" {
		return first
	}
	return name
}
