package adversary

import (
	"cmp"
	"maps"
	"slices"

	"lightcone/sim"
)

// A node may run several handlers at one instant: timers that are tied, timers without a delay, and messages to itself. No
// action fits between them. A crash in any but the first must therefore be planned before that instant, and skip the others.
// The same holds for the messages that one handler sends to one node, since nothing tells when they arrive.

// An approach is a way to get a crash into a kind of handler.
type approach struct {
	before handler // the crash is planned shortly before a handler of this kind is due
	skip   int     // see sim.CrashDuring.Skip
}

func (a approach) compare(other approach) int {
	return cmp.Or(a.before.compare(other.before), cmp.Compare(a.skip, other.skip))
}

// approachesTo returns the approaches to a kind of handler that some runs have shown, sorted.
func approachesTo(h handler, runs ...*census) []approach {
	var all []approach
	for _, c := range runs {
		all = slices.AppendSeq(all, maps.Keys(c.approaches[h])) //det:ok they are sorted below
	}
	slices.SortFunc(all, approach.compare) //det:ok approaches that compare as equal are identical
	return slices.Compact(all)
}

// A burst is the handlers that one node has run without a gap that an action could be aimed at.
type burst struct {
	latest   sim.Time // of its last handler
	handlers int
	own      int // how many of them have handled a message from the node to itself

	// foreseen has the kinds of its handlers that the adversary can see coming. Any of them may have caused the others.
	foreseen []handler
	// firstRecord is the ID of the first record of the burst. A timer that was set after it cannot be seen coming.
	firstRecord uint64
	// isForced says that a fault has caused the burst, as the end of a pause does. The usual runs have no such burst.
	isForced bool
}

// burstAt returns the burst of a node to which an event belongs.
func (c *census) burstAt(e *sim.Event) *burst {
	for int(e.Node) >= len(c.bursts) {
		c.bursts = append(c.bursts, burst{})
	}
	b := &c.bursts[e.Node]
	if e.Kind == sim.Init || e.Time.Sub(b.latest) >= shortestTimer { // every run begins with an Init
		*b = burst{foreseen: b.foreseen[:0], firstRecord: e.ID}
	}
	b.latest = e.Time
	return b
}

// beginHandler adds the current handler, which an event begins, to its burst. It sets the approaches to that handler.
func (c *census) beginHandler(e *sim.Event) {
	c.handlerID = e.ID
	if e.Kind == sim.Init { // a new run repeats the IDs
		clear(c.batches)
	}
	b := c.burstAt(e)
	c.leading = c.leading[:0]
	isOwn := c.current == ownMessages
	isSudden := e.Kind == sim.Timeout && e.Link > b.firstRecord
	skip := b.handlers
	if isOwn { // its crash has sim.CrashDuring.Own
		skip = b.own
		b.own++
	}
	b.handlers++

	switch {
	case b.isForced:
	case (isOwn || isSudden) && len(b.foreseen) > 0:
		for _, h := range b.foreseen {
			c.leading = append(c.leading, approach{before: h, skip: skip})
		}
	case e.Kind == sim.Deliver && !isOwn: // the network decides anew in each run which messages arrive together
		c.leading = append(c.leading, approach{before: c.current})
	default: // also a message to the node itself that begins a burst, because it has waited for a write
		c.leading = append(c.leading, approach{before: c.current, skip: skip})
	}
	if !isOwn && !isSudden && !slices.Contains(b.foreseen, c.current) {
		b.foreseen = append(b.foreseen, c.current)
	}
}

// A batch is the messages that one handler has sent to one node.
type batch struct {
	handlerID uint64 // the record that began the handler
	from      sim.NodeID
	messages  int
}

// addToBatch notes the approach to the handler of a message that is being sent, if the message is not the first of its batch.
func (c *census) addToBatch(e *sim.Event, messageType string) {
	for int(e.To) >= len(c.batches) {
		c.batches = append(c.batches, batch{})
	}
	b := &c.batches[e.To]
	if b.handlerID != c.handlerID || b.from != e.From {
		*b = batch{handlerID: c.handlerID, from: e.From}
	}
	if b.messages > 0 {
		h := handler{kind: sim.Deliver, name: messageType}
		c.addApproach(h, approach{before: h, skip: b.messages})
	}
	b.messages++
}

func (c *census) addApproach(to handler, a approach) {
	if c.approaches[to] == nil {
		c.approaches[to] = map[approach]bool{}
	}
	c.approaches[to][a] = true
}

// pickApproach returns a random approach to a kind of handler. If the handler can come first, half of the runs aim at that
// case. Otherwise one long batch in a pilot run would make it rare.
func (p *Profile) pickApproach(to handler, r *sim.Rand) approach {
	direct := approach{before: to}
	known := p.approaches[to]
	others := slices.DeleteFunc(slices.Clone(known), func(a approach) bool { return a == direct })
	if len(others) == 0 || len(others) < len(known) && r.Bool(0.5) {
		return direct
	}
	return pick(r, others)
}
