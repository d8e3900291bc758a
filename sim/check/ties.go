package check

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// untie adjusts times so that a request sent at the instant of the same client's response comes after that response.
// Otherwise the two operations would touch and count as concurrent. All other orderings are kept, and h itself is
// returned if there are no such ties.
//
// If two clients have ties at the same instant, times cannot order each client's operations without also ordering the
// two clients. In that case only the first client's tie is resolved, and exact is false.
func untie(h History) (untied History, exact bool) {
	touching, exact := h.touching(), true
	for t, who := range touching { //det:ok each by itself
		exact = exact && len(who) <= 1
		touching[t] = who[:1]
	}
	return h.apart(touching), exact
}

// untieAll adjusts times so that every request sent at the instant of its client's previous response comes after that
// response. This also imposes an arbitrary order on different clients at that instant, so if the result is
// linearizable, so is h.
func untieAll(h History) History { return h.apart(h.touching()) }

// apart returns a copy of h with simultaneous events moved to distinct times. touching lists, for each instant, the
// clients whose events must be separated.
func (h History) apart(touching map[sim.Time][]int) History {
	if len(touching) == 0 {
		return h
	}
	u := slices.Clone(h)
	ends := make([]endpoint, 0, 2*len(h))
	for i := range h {
		ends = append(ends, endpoint{h[i].Invoke, int32(i), false})
		if h[i].Return != sim.Never {
			ends = append(ends, endpoint{h[i].Return, int32(i), true})
		}
	}
	//det:ok a total order: an operation has two ends
	slices.SortFunc(ends, func(a, b endpoint) int {
		if c := compareTime(a.time, b.time); c != 0 { // the common case
			return c
		}
		return cmp.Or(cmp.Compare(a.op, b.op), compareBool(a.response, b.response))
	})
	now := sim.Time(0)
	for len(ends) > 0 {
		n := 1
		for n < len(ends) && ends[n].time == ends[0].time {
			n++
		}
		now = u.spread(ends[:n], touching[ends[0].time], now)
		ends = ends[n:]
	}
	return u
}

// endpoint is an invocation or a response.
type endpoint struct {
	time     sim.Time
	op       int32
	response bool
}

// touching returns, for each instant, the clients that both received a response and sent a request then.
func (h History) touching() map[sim.Time][]int {
	touching := map[sim.Time][]int{}
	all := map[int]*answers{}
	for i := range h {
		o := &h[i]
		a, known := all[o.Client]
		if !known {
			a = &answers{}
			all[o.Client] = a
		}
		if a.at(o.Invoke) && (!a.noted || a.last != o.Invoke) {
			touching[o.Invoke] = append(touching[o.Invoke], o.Client)
			a.last, a.noted = o.Invoke, true
		}
		if o.Return != sim.Never {
			a.add(o.Return)
		}
	}
	return touching
}

// spread assigns new times, starting at now, to invocations and responses that happened at the same instant, and
// returns the next free time. The events of the clients in touching each get their own time. Other clients' invocations
// come before them, and other clients' responses after.
func (h History) spread(ends []endpoint, touching []int, now sim.Time) sim.Time {
	var own []endpoint
	touches := make(map[int]bool, len(touching))
	for _, c := range touching {
		touches[c] = true
	}
	for _, e := range ends {
		switch o := &h[e.op]; {
		case touches[o.Client]:
			own = append(own, e)
		case !e.response:
			o.Invoke = now
		}
	}
	//det:ok a total order: an operation has two ends
	slices.SortFunc(own, compareOwn(own))
	after := now + 1
	for _, e := range own {
		if e.response {
			h[e.op].Return = after
		} else {
			h[e.op].Invoke = after
		}
		after++
	}
	for _, e := range ends {
		if e.response && !touches[h[e.op].Client] {
			h[e.op].Return = after
		}
	}
	return after + 1
}

// compareOwn returns a comparison function for simultaneous invocations and responses. Responses to operations that
// were invoked at an earlier instant sort first.
func compareOwn(own []endpoint) func(a, b endpoint) int {
	began := map[int32]bool{} // invoked at this instant
	for _, e := range own {
		began[e.op] = began[e.op] || !e.response
	}
	return func(a, b endpoint) int {
		return cmp.Or(compareBool(began[a.op], began[b.op]), cmp.Compare(a.op, b.op), compareBool(a.response, b.response))
	}
}
