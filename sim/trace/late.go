package trace

import (
	"strings"
	"unicode"

	"lightcone/sim"
)

// lateDeliveries reports, for each event, whether it delivers a message that arrived after its timeout.
func (o *Order) lateDeliveries() []bool {
	late := make([]bool, len(o.trace.Events))
	for i, node := range o.timedOut() {
		late[i] = node != sim.Nobody
	}
	return late
}

// timedOut returns, for each event that delivers a message after its timeout, the node whose timer had fired. It has sim.Nobody for
// all other events.
//
// A timer is a message's timeout if the same handler set the timer and sent the message, and the trace shows that a reply to such a
// message cancels such a timer. The message is late if it arrives after that timer has fired. So is a reply to it, meaning a message
// sent back by the handler that received it, either immediately or once that handler's write was durable. A periodic timer is not a
// timeout (see ticks).
//
// A trace below level Full does not record when timers were set, so it has no late messages.
func (o *Order) timedOut() []sim.NodeID {
	events := o.trace.Events
	waits := map[awaited]bool{clientsAttempt: true}
	fired := map[int][]int{} // for each handler, the events at which its timers fired
	for i := range events {
		switch set := o.trace.Cause(i); {
		case set < 0:
		case events[i].Kind == sim.TimerStopped:
			if request := o.request(o.Handler(i)); request >= 0 {
				waits[waitOf(&events[request], &events[set])] = true
			}
		case events[i].Kind == sim.Timeout && o.Handler(set) >= 0 && !o.ticks(set, i):
			fired[o.Handler(set)] = append(fired[o.Handler(set)], i)
		}
	}
	hasExpired := func(send, by int) bool {
		for _, timeout := range fired[o.sender(send)] {
			if timeout < by && waits[waitOf(&events[send], &events[timeout])] {
				return true
			}
		}
		return false
	}
	nodes := make([]sim.NodeID, len(events))
	for i := range events {
		nodes[i] = sim.Nobody
		if len(fired) == 0 || o.Sent(i) < 0 {
			continue
		}
		if request := o.request(i); request >= 0 && hasExpired(request, i) {
			nodes[i] = events[i].Node
		} else if hasExpired(o.Sent(i), i) {
			nodes[i] = events[i].From
		}
	}
	return nodes
}

// awaited is a type of request with a kind of timer.
type awaited struct{ request, tagType, tag string }

// clientsAttempt is known to be a timeout, even if no reply ever comes in time. It is that of a client of package kv.
var clientsAttempt = awaited{"kv.Request", "kv.alarm", "attempt"}

func waitOf(request, timer *Event) awaited {
	name := timer.Value.Text
	if end := strings.IndexFunc(name, unicode.IsDigit); end >= 0 { // a number tells only the timers of one kind apart
		name = name[:end]
	}
	return awaited{request.Value.Type, timer.Value.Type, name}
}

// request returns the Send to which event i delivers a reply, or -1. i may be -1.
func (o *Order) request(i int) int {
	if i < 0 || o.Sent(i) < 0 {
		return -1
	}
	replier := o.sender(o.Sent(i))
	if replier < 0 || o.Sent(replier) < 0 || o.trace.Events[replier].From != o.trace.Events[i].Node {
		return -1
	}
	return o.Sent(replier)
}

// ticks reports whether a timer is periodic, given the indexes of the events that set it and fired it. A periodic timer
// was set by the handler of a timer with the same tag, or was set by Init and is set again when it fires.
func (o *Order) ticks(set, fired int) bool {
	events := o.trace.Events
	h := o.Handler(set)
	if h < 0 {
		return false
	}
	switch events[h].Kind {
	case sim.Timeout:
		return events[h].Value == events[set].Value
	case sim.Init:
		for _, e := range o.lane[events[fired].Node][o.index[fired]+1:] {
			if o.Handler(int(e)) != fired {
				return false
			}
			if events[e].Kind == sim.TimerSet && events[e].Value == events[set].Value {
				return true
			}
		}
	}
	return false
}
