package kv

import "lightcone/sim"

// name identifies an operation within a run.
type name struct {
	client sim.NodeID
	id     uint64
}

// waiting maps pending operations to their indexes in a history. Most runs have a few clients with one pending
// operation each, and those fit in an array without using the map.
type waiting struct {
	latest [32]awaited // indexed by client modulo the length
	others map[name]int
}

// awaited is a slot for a pending operation and its index in the history. The field "is" marks the slot as used.
type awaited struct {
	name
	place int
	is    bool
}

func (w *waiting) of(client sim.NodeID) *awaited { return &w.latest[uint(client)%uint(len(w.latest))] }

func (w *waiting) add(n name, place int) {
	a := w.of(n.client)
	if a.is {
		if w.others == nil {
			w.others = map[name]int{}
		}
		w.others[a.name] = a.place
	}
	if len(w.others) > 0 {
		delete(w.others, n) // a reused name refers to the new operation
	}
	*a = awaited{n, place, true}
}

// take removes a pending operation and returns its index.
func (w *waiting) take(n name) (place int, ok bool) {
	if a := w.of(n.client); a.is && a.name == n {
		a.is = false
		return a.place, true
	}
	place, ok = w.others[n]
	delete(w.others, n)
	return place, ok
}

// takeAll removes all pending operations of a client and calls tell with each index, in no particular order.
func (w *waiting) takeAll(client sim.NodeID, tell func(place int)) {
	if a := w.of(client); a.is && a.client == client {
		a.is = false
		tell(a.place)
	}
	for n, place := range w.others { //det:ok the entries are independent
		if n.client == client {
			delete(w.others, n)
			tell(place)
		}
	}
}
