package trace

import "lightcone/sim"

// lateDeliveries reports, for each event, whether it delivers a message that arrived after its timeout.
//
// A timer is a message's timeout if the same handler set the timer and sent the message. The message is late if it
// arrives after that timer has fired. So is a reply to it, meaning a message sent back by the handler that received it,
// either immediately or once that handler's write was durable. A periodic timer is not a timeout (see ticks).
//
// A trace below level Full does not record when timers were set, so it has no late messages.
func (o *Order) lateDeliveries() []bool {
	events := o.trace.Events
	gaveUp := make([]int32, len(events)) // for each handler: 1 + the first event at which one of its timers fired
	for i := range events {
		if events[i].Kind != sim.Timeout {
			continue
		}
		if set := o.trace.Cause(i); set >= 0 && !o.ticks(set, i) {
			if h := o.Handler(set); h >= 0 && gaveUp[h] == 0 {
				gaveUp[h] = int32(i) + 1
			}
		}
	}
	after := func(h, i int) bool { return h >= 0 && gaveUp[h] != 0 && int(gaveUp[h]) <= i }
	late := make([]bool, len(events))
	for i := range events {
		s := o.Sent(i)
		if s < 0 {
			continue
		}
		h := o.sender(s)
		late[i] = after(h, i)
		if late[i] || h < 0 {
			continue
		}
		if request := o.Sent(h); request >= 0 && events[request].Node == events[i].Node {
			late[i] = after(o.sender(request), i)
		}
	}
	return late
}

// sender returns the handler that sent a message, even if the message waited for that handler's write. It returns -1 if
// the handler is not in the trace.
func (o *Order) sender(send int) int {
	if h := o.Handler(send); h >= 0 {
		return h
	}
	lane := o.lane[o.trace.Events[send].Node]
	ready := o.trace.Events[send].arrival()
	for at := int(o.index[send]) - 1; at >= 0 && o.trace.Events[lane[at]].Time >= ready; at-- {
		if e := int(lane[at]); o.trace.Events[e].Kind == sim.Durable && o.trace.Events[e].Time == ready {
			if issued := o.trace.Cause(e); issued >= 0 {
				return o.Handler(issued)
			}
			return -1
		}
	}
	return -1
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
