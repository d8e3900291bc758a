package kv

import "lightcone/sim"

// name names an operation of a run.
type name struct {
	client sim.NodeID
	id     uint64
}

// waiting knows where in a history the operations are that clients wait for. Most runs have few clients, each of which waits
// for one at a time: these need no map.
type waiting struct {
	latest [32]awaited // by client, modulo
	others map[name]int
}

// awaited is an operation with its place, or none.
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
		delete(w.others, n) // a name that comes again means the new operation
	}
	*a = awaited{n, place, true}
}

// take ends the wait for an operation, and returns its place.
func (w *waiting) take(n name) (place int, ok bool) {
	if a := w.of(n.client); a.is && a.name == n {
		a.is = false
		return a.place, true
	}
	place, ok = w.others[n]
	delete(w.others, n)
	return place, ok
}

// takeAll ends all waits of a client, and tells their places in any order.
func (w *waiting) takeAll(client sim.NodeID, tell func(place int)) {
	if a := w.of(client); a.is && a.client == client {
		a.is = false
		tell(a.place)
	}
	for n, place := range w.others { //det:ok each entry by itself
		if n.client == client {
			delete(w.others, n)
			tell(place)
		}
	}
}
