package given

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"
	"unicode"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// step is the time between successive events of a diagram that gives no times.
const step = 10 * time.Millisecond

func (c *compiler) diagram(d *Diagram) {
	if len(d.Events) != c.nodes {
		want := fmt.Sprintf(`one for each of the %d nodes, such as [a b, c d e]; "" means no events`, c.nodes)
		c.bad("execution.events", prose.Count(len(d.Events), "item"), want)
	}
	if d.Lanes != nil {
		c.nameLanes(d.Lanes)
	}
	timed := strings.Contains(strings.Join(d.Events, ""), "@")
	for node, text := range d.Events {
		c.lane(sim.NodeID(node), text, timed)
	}
	if len(c.Events) == 0 {
		c.bad("execution.events", "no events", "at least one")
	}
	for i, text := range d.Messages {
		c.message(fmt.Sprintf("execution.messages[%d]", i), text, timed)
	}
	if !timed && len(c.Events) <= maxEvents { // increasing times already rule out cycles
		c.schedule()
	}
	if d.Cut != nil {
		c.cut(d.Cut, len(d.Events))
	}
	if d.Start != nil {
		c.startClocks(d.Start)
	}
}

// startClocks sets the values at which the clocks start.
func (c *compiler) startClocks(values []int) {
	const maxStart = 1_000_000_000 // leaves room to count on every platform
	if len(values) != c.nodes {
		c.bad("execution.start", prose.Count(len(values), "value"), fmt.Sprintf("one for each of the %d nodes", c.nodes))
	}
	for i, value := range values {
		if value < 0 || value > maxStart {
			c.bad(fmt.Sprintf("execution.start[%d]", i), strconv.Itoa(value), fmt.Sprint("0 to ", maxStart))
		}
	}
	c.Start = values
}

// nameLanes gives the nodes their names, if all are valid.
func (c *compiler) nameLanes(names []string) {
	problems := len(c.errs)
	if len(names) != c.nodes {
		want := fmt.Sprintf("one for each of the %d nodes, with commas between them", c.nodes)
		c.bad("execution.lanes", prose.Count(len(names), "name"), want)
	}
	taken := map[string]bool{}
	for i, name := range names {
		key := fmt.Sprintf("execution.lanes[%d]", i)
		switch {
		case !validName.MatchString(name):
			c.bad(key, "the name "+strconv.Quote(name), wantName)
		case taken[name]:
			c.bad(key, "a second lane named "+name, "a different name for each lane")
		}
		taken[name] = true
	}
	if len(c.errs) == problems {
		c.lanes = names
	}
}

// cut sets the frontier from the names of its events, which may come in any order.
func (c *compiler) cut(names []string, lanes int) {
	const wantFrontier = "the last event in the cut on each node, such as [b, e]"
	if len(names) == 0 {
		c.bad("execution.cut", "no events", wantFrontier)
	}
	c.Frontier = make([]*Event, lanes)
	for i, name := range names {
		key := fmt.Sprintf("execution.cut[%d]", i)
		if c.isMalformed(name) {
			c.bad(key, strconv.Quote(name), wantFrontier+"; leave out a node that has none")
			continue
		}
		last := c.event(key, name)
		if last == nil {
			continue
		}
		if other := c.Frontier[last.Node]; other != nil {
			got := fmt.Sprintf("%s and %s, which are both on %s", other.Name, last.Name, c.Lane(last.Node))
			c.bad(key, got, "only that node's last event in the cut")
		}
		c.Frontier[last.Node] = last
	}
}

// lane adds the events of one node. The time of an event is negative if it is missing or invalid.
func (c *compiler) lane(node sim.NodeID, text string, timed bool) {
	key := fmt.Sprintf("execution.events[%d]", node)
	var previous *Event
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		name, when, _ := strings.Cut(word, "@")
		at, err := time.ParseDuration(when)
		switch {
		case !timed:
		case err != nil || at < 0:
			c.bad(key, strconv.Quote(word), "a name and a time, such as a@5ms; either all events have times or none has")
			at = -1
		case previous != nil && at <= previous.At:
			c.bad(key, word, fmt.Sprintf("a time after that of %s, %v", previous.Name, previous.At))
		}
		previous = &Event{Name: name, Node: node, At: at}
		c.add(key, previous)
	}
}

// message connects the two events that a text such as "a -> e" names.
func (c *compiler) message(key, text string, timed bool) {
	names := strings.Split(strings.ReplaceAll(text, "→", "->"), "->")
	if len(names) != 2 || c.isMalformed(names[0]) || c.isMalformed(names[1]) {
		c.bad(key, strconv.Quote(text), "a send event and a receive event, such as a -> e")
		return
	}
	send := c.event(key, names[0])
	receive := c.event(key, names[1])
	switch {
	case send == nil || receive == nil:
	case send.Node == receive.Node:
		c.bad(key, fmt.Sprintf("%s and %s, which are both on %v", send.Name, receive.Name, c.Lane(send.Node)), "events on different nodes")
	case receive.From != nil:
		c.bad(key, "a second message to "+receive.Name, "a separate receive event for each message")
	case timed && receive.At >= 0 && receive.At <= send.At:
		c.bad(key, fmt.Sprintf("a receive at %v", receive.At), fmt.Sprintf("a time after the send, %v", send.At))
	default:
		receive.From = send
		send.Sends = append(send.Sends, receive)
	}
}

// isMalformed reports whether one side of a message's arrow is not even an attempt at a name. It may be empty, list
// several events, or hold the rest of another kind of arrow, such as --> or <->.
func (c *compiler) isMalformed(side string) bool {
	side = strings.TrimSpace(side)
	if c.named[side] != nil {
		return false
	}
	return side == "" || strings.ContainsAny(side, " \t,<>=") || strings.HasSuffix(side, "-")
}

// event returns the event that a message names, or reports that there is none.
func (c *compiler) event(key, name string) *Event {
	name = strings.TrimSpace(name)
	if c.named[name] == nil {
		c.bad(key, "the unknown event "+strconv.Quote(name), "a name from execution.events")
	}
	return c.named[name]
}

// schedule gives the events times that respect happened-before, or reports a cycle. Each event gets its own time. If
// events of equal depth shared one, an exam's diagram would give away the Lamport timestamps.
func (c *compiler) schedule() {
	causes := map[*Event][]*Event{}
	for i, e := range c.Events {
		if i > 0 && c.Events[i-1].Node == e.Node {
			causes[e] = append(causes[e], c.Events[i-1])
		}
		if e.From != nil {
			causes[e] = append(causes[e], e.From)
		}
	}
	depth := map[*Event]int{} // the length of the longest chain that ends with the event
	var path []*Event         // the events being visited; each is a cause of the one before
	var visit func(e *Event) bool
	visit = func(e *Event) bool {
		if depth[e] > 0 {
			return true
		}
		if i := slices.Index(path, e); i >= 0 {
			c.cycle(append(path[i:], e))
			return false
		}
		path = append(path, e)
		longest := 0
		for _, cause := range causes[e] {
			if !visit(cause) {
				return false
			}
			longest = max(longest, depth[cause])
		}
		path = path[:len(path)-1]
		depth[e] = longest + 1
		return true
	}
	for _, e := range c.Events {
		if !visit(e) {
			return
		}
	}
	order := slices.Clone(c.Events)
	sort.SliceStable(order, func(i, j int) bool { return depth[order[i]] < depth[order[j]] })
	for i, e := range order {
		e.At = time.Duration(i+1) * step
	}
}

// cycle reports events of which each happens after the next.
func (c *compiler) cycle(events []*Event) {
	var names []string
	for _, e := range slices.Backward(events) {
		names = append(names, e.Name)
	}
	c.bad("execution.messages", "the cycle "+strings.Join(names, " -> "), "no event that happens before itself; check the direction of these messages")
}
