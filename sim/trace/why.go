package trace

import (
	"slices"

	"lightcone/sim"
)

// Handler returns the Init, Deliver or Timeout event whose handler produced event i, or i itself if it is such an
// event. It returns -1 for events outside handlers: faults, completed writes, and the sends that waited for those
// writes.
func (o *Order) Handler(i int) int { return int(o.handler[i]) }

// findHandlers computes each event's handler: the last handler on its lane, provided that no time has passed and no
// external event has intervened.
func (o *Order) findHandlers() {
	o.handler = make([]int32, len(o.trace.Events))
	for i := range o.handler {
		o.handler[i] = -1
	}
	for _, lane := range o.lane {
		current := int32(-1)
		latest := int32(-1) // the last handler, which may have left jobs for the processor
		for _, i := range lane {
			e := &o.trace.Events[i]
			switch {
			case e.Kind.Handler():
				current = i
				latest = i
			case e.arrival() < e.Time:
				current = -1
				if latest >= 0 && o.trace.Events[latest].Time == e.arrival() {
					current = latest
				}
			case o.outside(int(i)), current >= 0 && o.trace.Events[current].Time != e.Time:
				current = -1
			}
			o.handler[i] = current
		}
	}
}

// outside reports whether event i happened to its node outside any handler.
func (o *Order) outside(i int) bool {
	switch e := &o.trace.Events[i]; e.Kind {
	case sim.WriteLost, sim.Crashed, sim.Recovered, sim.Paused, sim.Resumed:
		return true
	case sim.Durable:
		issued := o.trace.Cause(i)
		return issued < 0 || o.trace.Events[issued].Time < e.Time
	}
	return false
}

// sender returns the handler that sent a message, even if the message waited for that handler's write. It returns -1 if
// the handler is not in the trace.
func (o *Order) sender(send int) int {
	if h := o.Handler(send); h >= 0 {
		return h
	}
	if durable := o.awaitedWrite(send); durable >= 0 {
		if issued := o.trace.Cause(durable); issued >= 0 {
			return o.Handler(issued)
		}
	}
	return -1
}

// awaitedWrite returns the Durable event that released a message, or -1.
func (o *Order) awaitedWrite(send int) int {
	lane := o.lane[o.trace.Events[send].Node]
	ready := o.trace.Events[send].arrival()
	for at := int(o.index[send]) - 1; at >= 0 && o.trace.Events[lane[at]].Time >= ready; at-- {
		if e := int(lane[at]); o.trace.Events[e].Kind == sim.Durable && o.trace.Events[e].Time == ready {
			return e
		}
	}
	return -1
}

// Trigger returns the direct cause of event i, or -1 if there is none. An effect is caused by its handler, a delivery
// or loss by its send, a timeout by the setting of its timer, a completed write by its Persist, and a send that waited by that
// write. The Init after a restart is caused by the recovery, and the recovery by the crash.
func (o *Order) Trigger(i int) int {
	e := &o.trace.Events[i]
	if e.Link != 0 {
		return o.trace.Cause(i)
	}
	if h := o.Handler(i); h >= 0 && h != i {
		return h
	}
	if o.index[i] <= 0 {
		return -1
	}
	before := int(o.lane[e.Node][o.index[i]-1])
	switch {
	case e.Kind == sim.Init && o.trace.Events[before].Kind == sim.Recovered:
		return before
	case e.Kind == sim.Send:
		return o.awaitedWrite(i)
	case e.Kind == sim.Recovered:
		return o.lastOf(i, sim.Crashed)
	case e.Kind == sim.Resumed:
		return o.lastOf(i, sim.Paused)
	}
	return -1
}

// lastOf returns the last event of kind k before i on its lane, or -1.
func (o *Order) lastOf(i int, k sim.Kind) int {
	lane := o.lane[o.trace.Events[i].Node]
	for at := int(o.index[i]) - 1; at >= 0; at-- {
		if e := lane[at]; o.trace.Events[e].Kind == k {
			return int(e)
		}
	}
	return -1
}

// Causes returns the chain of direct causes that ends in event i, earliest first (see [Order.Trigger]).
func (o *Order) Causes(i int) []int {
	var chain []int
	for ; i >= 0; i = o.Trigger(i) {
		chain = append(chain, i)
	}
	slices.Reverse(chain)
	return chain
}

// Chain returns a causal path from event a to event b with the fewest messages. The path consists of a, the sends and
// deliveries in between, and b. It is nil if a did not happen before b.
func (o *Order) Chain(a, b int) []int {
	if !o.HappenedBefore(a, b) {
		return nil
	}
	next := map[int]int{b: -1} // for each event reached, the next event on the path to b
	level := []int{b}
	for len(level) > 0 {
		var senders []int
		for n := 0; n < len(level); n++ {
			e := level[n]
			if e == a {
				return o.turns(a, next)
			}
			if s := int(o.sent[e]); s >= a {
				senders = append(senders, e)
			}
			if at := o.index[e]; at > 0 {
				before := int(o.lane[o.trace.Events[e].Node][at-1])
				if _, ok := next[before]; !ok && before >= a {
					next[before] = e
					level = append(level, before)
				}
			}
		}
		level = level[:0]
		for _, e := range senders {
			if s := int(o.sent[e]); s >= 0 {
				if _, ok := next[s]; !ok {
					next[s] = e
					level = append(level, s)
				}
			}
		}
	}
	return nil
}

// turns returns the events at which a path starts, changes lanes or ends.
func (o *Order) turns(a int, next map[int]int) []int {
	chain := []int{a}
	for e := a; next[e] >= 0; e = next[e] {
		to := next[e]
		crosses := int(o.sent[to]) == e && o.trace.Events[to].Node != o.trace.Events[e].Node
		if crosses && chain[len(chain)-1] != e {
			chain = append(chain, e)
		}
		if crosses || next[to] < 0 {
			chain = append(chain, to)
		}
	}
	return chain
}

// Why explains event i by describing each event in its chain of causes.
func (o *Order) Why(i int) []string {
	var sentences []string
	for _, e := range o.Causes(i) {
		sentences = append(sentences, o.trace.Sentence(e))
	}
	return sentences
}
