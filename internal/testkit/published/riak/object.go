package riak

import "maps"

// Object is the state of the key. It is immutable.
type Object struct {
	Clock    map[Actor]int // the version vector
	Siblings uint          // one bit for each value
}

// descends reports whether a has seen every event of b.
func (a Object) descends(b Object) bool {
	for actor, events := range b.Clock { //det:ok the order does not affect the result
		if a.Clock[actor] < events {
			return false
		}
	}
	return true
}

// with returns the object after an actor has written a value.
func (a Object) with(actor Actor, value int) Object {
	next := Object{Clock: maps.Clone(a.Clock), Siblings: a.Siblings | 1<<value}
	next.Clock[actor]++
	return next
}

// merge returns the newer of two objects, or the siblings of both if they are concurrent.
func merge(a, b Object) Object {
	if a.descends(b) {
		return a
	}
	if b.descends(a) {
		return b
	}
	both := Object{Clock: maps.Clone(a.Clock), Siblings: a.Siblings | b.Siblings}
	for actor, events := range b.Clock { //det:ok each actor has its own entry
		both.Clock[actor] = max(both.Clock[actor], events)
	}
	return both
}
