package traffic

import (
	"fmt"

	"lightcone/internal/exercise/given"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Limits on counting pairs. A partition makes their number quadratic in its length, so time needs a limit as well as
// memory does.
const (
	maxPairedEvents = 100_000
	maxPairingSteps = 10_000_000
)

// severalClocks is a Clock whose stamps hold the readings of several clocks, each of which gets its own metric.
type severalClocks[S any] interface {
	// Orders returns the names of the clocks in the plural, and how each compares two stamps.
	Orders() (names []string, before []func(a, b S) bool)
}

// The names of the metrics of pairs.
const (
	concurrentPairs = "concurrent pairs"
	oneClockOrders  = "concurrent pairs that the clock orders"
)

func clocksOrder(kind string) string { return "concurrent pairs that " + kind + " order" }

// order is a clock's order of stamps.
type order[S any] struct {
	metric string
	before func(a, b S) bool
}

// ordersOf returns the orders of a process's clocks.
func ordersOf[S any](p *Process[S]) []order[S] {
	several, ok := p.Clock.(severalClocks[S])
	if !ok {
		return []order[S]{{metric: oneClockOrders, before: p.Before}}
	}
	names, before := several.Orders()
	orders := make([]order[S], len(names))
	for i, name := range names {
		orders[i] = order[S]{metric: clocksOrder(name), before: before[i]}
	}
	return orders
}

// pairs is a declare.Watcher that counts the concurrent pairs of events, and those that each clock orders nevertheless.
// It derives happened-before from the messages, so the result does not rely on the clock that it measures. The events
// of one node are ordered even across restarts.
type pairs[S any] struct {
	view   sim.View
	before func(a, b S) bool // Process.Before
	orders []order[S]

	lanes []lane[S]     // by node
	sends chunked[send] // in the order of their records

	// pasts holds vectors of len(lanes) entries, each of which counts the events of a node that happened before some
	// event. The entry of that event's own node is not used. Only a receipt needs a new vector; the first is all 0.
	pasts chunked[int32]

	concurrent    int
	ordered       []int // by order
	events, steps int   // the work so far
	truncated     bool  // an event came after a limit was reached
}

// lane holds the events of one node.
type lane[S any] struct {
	events chunked[event[S]]
	past   int // the offset in pasts for the next event

	// Random traffic sends a message before it notes the event, and a crash can come between the two.
	initiating bool // a timer fired, and its event has not been added
	added      bool // the event of the next note was added at its send
}

// event is a local, send or receive event.
type event[S any] struct {
	stamp S
	past  int // its offset in pasts
}

// send links the record of a message to the event that sent it.
type send struct {
	record uint64
	event  int // in the sender's lane
}

// newPairs returns a watcher for processes that are like the sample, whose Before must not be nil.
func newPairs[S any](v sim.View, sample *Process[S]) *pairs[S] {
	w := &pairs[S]{view: v, before: sample.Before, orders: ordersOf(sample)}
	w.Begin(v)
	return w
}

// Begin forgets all events so far. No chain of events between two later ones passes through them.
func (w *pairs[S]) Begin(now sim.View) {
	*w = pairs[S]{view: w.view, before: w.before, orders: w.orders}
	w.lanes = make([]lane[S], now.Nodes())
	for range w.lanes {
		w.pasts.add(0)
	}
	w.ordered = make([]int, len(w.orders))
}

// Wants selects the records that Observe reads.
func (w *pairs[S]) Wants(k sim.Kind) bool {
	return k == sim.Init || k == sim.Timeout || k == sim.Send || k == sim.Deliver || k == sim.Note
}

// Observe implements sim.Observer.
func (w *pairs[S]) Observe(e *sim.Event) {
	if w.truncated {
		return
	}
	switch e.Kind {
	case sim.Init, sim.Timeout:
		l := &w.lanes[e.Node]
		l.initiating = e.Kind == sim.Timeout && e.Value == nil // only the timer of random traffic has no tag
		l.added = false
	case sim.Send:
		w.onSend(e)
	case sim.Deliver:
		w.onDeliver(e)
	case sim.Note:
		w.onNote(e)
	}
}

func (w *pairs[S]) onSend(e *sim.Event) {
	var stamp S
	var ok bool
	switch m := e.Value.(type) {
	case Message[S]:
		stamp = m.Stamp
		ok = true
	case given.Message:
		stamp, ok = m.Stamp.(S)
	}
	if !ok {
		return // the messages that synchronize wall clocks carry no stamp
	}
	l := &w.lanes[e.From]
	if l.initiating {
		w.add(e.From, stamp)
		l.added = true
	}
	// The sender may have had more events while the message waited for a write or for the processor.
	k := l.events.length - 1
	for k >= 0 && w.before(stamp, l.events.at(k).stamp) {
		k--
		w.steps++
	}
	if k >= 0 {
		w.sends.add(send{record: e.ID, event: k})
	}
}

func (w *pairs[S]) onDeliver(e *sim.Event) {
	k, ok := w.sender(e.Link)
	if !ok {
		return
	}
	receiver := &w.lanes[e.To]
	merged := w.pasts.length
	sent := w.lanes[e.From].events.at(k).past
	for node := range w.lanes {
		w.pasts.add(max(*w.pasts.at(receiver.past + node), *w.pasts.at(sent + node)))
	}
	from := w.pasts.at(merged + int(e.From))
	*from = max(*from, int32(k+1))
	receiver.past = merged
}

// sender returns the event behind the record of a send. It searches backward, since most messages are recent.
func (w *pairs[S]) sender(record uint64) (event int, ok bool) {
	i := w.sends.length - 1
	for i >= 0 && w.sends.at(i).record > record {
		i--
		w.steps++
	}
	if i < 0 || w.sends.at(i).record != record {
		return 0, false
	}
	return w.sends.at(i).event, true
}

func (w *pairs[S]) onNote(e *sim.Event) {
	l := &w.lanes[e.Node]
	switch note := e.Value.(type) {
	case S:
		if !l.added {
			w.add(e.Node, note)
		}
		l.added = false
	case given.Stamped: // holds the stamp only as text
		if p, ok := w.view.Process(e.Node).(*Process[S]); ok {
			w.add(e.Node, p.Last)
		}
	}
}

// add counts the pairs that a new event forms with earlier ones. No earlier event can have happened after it, so those
// outside its past are concurrent with it.
func (w *pairs[S]) add(node sim.NodeID, stamp S) {
	if w.events >= maxPairedEvents || w.steps >= maxPairingSteps {
		w.truncated = true
		return
	}
	own := &w.lanes[node]
	stepsPerPair := 1 + len(w.lanes)/16 // comparing vectors takes longer with more nodes
	for other := range w.lanes {
		if other == int(node) {
			continue
		}
		events := &w.lanes[other].events
		firstConcurrent := int(*w.pasts.at(own.past + other))
		w.compare(stamp, events, firstConcurrent)
		w.steps += 1 + stepsPerPair*(events.length-firstConcurrent)
	}
	own.events.add(event[S]{stamp: stamp, past: own.past})
	own.initiating = false
	w.events++
}

// compare counts the pairs of a stamp with the events of a lane from first on, which are concurrent with its own.
func (w *pairs[S]) compare(stamp S, events *chunked[event[S]], first int) {
	w.concurrent += events.length - first
	for i, o := range w.orders {
		for k := first; k < events.length; k++ {
			if other := events.at(k).stamp; o.before(other, stamp) || o.before(stamp, other) {
				w.ordered[i]++
			}
		}
	}
}

// Measures implements declare.Watcher.
func (w *pairs[S]) Measures(sim.View) []declare.Measure {
	count := declare.Count(concurrentPairs, "pairs", w.concurrent)
	if w.truncated {
		count.Above = true
		count.Note = fmt.Sprintf("The metrics of concurrent pairs cover only the first %d events", w.events)
	}
	list := []declare.Measure{count}
	for i, o := range w.orders {
		// Not a declare.Share: pairs have events in common, so they are not independent observations.
		share := declare.Ratio(o.metric, "of concurrent pairs", float64(w.ordered[i]), float64(w.concurrent))
		list = append(list, share.As(measure.KindShare))
	}
	return list
}

// pairsFirst is a tally whose metrics follow those of the pairs.
type pairsFirst[S any] struct {
	pairs  *pairs[S]
	counts *declare.Tally[Counts]
}

func (t pairsFirst[S]) Wants(k sim.Kind) bool { return t.pairs.Wants(k) || t.counts.Wants(k) }

func (t pairsFirst[S]) Observe(e *sim.Event) {
	t.pairs.Observe(e)
	if t.counts.Wants(e.Kind) {
		t.counts.Observe(e)
	}
}

func (t pairsFirst[S]) Begin(now sim.View) {
	t.pairs.Begin(now)
	t.counts.Begin(now)
}

func (t pairsFirst[S]) Measures(end sim.View) []declare.Measure {
	return append(t.pairs.Measures(end), t.counts.Measures(end)...)
}

// measured returns an instance with its metrics. Instance.Measures has no pairs, since no process knows them.
func measured[S any](in declare.Instance) declare.Instance {
	in = counting[S]().Of(in)
	in.Tally = func(v sim.View) declare.Watcher {
		counts := counting[S]().Tally(v)
		sample := in.New(0).(*Process[S])
		if sample.Before == nil {
			return counts
		}
		return pairsFirst[S]{pairs: newPairs(v, sample), counts: counts}
	}
	return in
}
