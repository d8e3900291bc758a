package jepsen

import (
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// element is what a history shows of one member of a set.
type element struct {
	add             *Op
	known           sim.Time // when its add, or the first read of it, returned
	present, absent *Op      // the last reads that did and did not return it
	missed          *Op      // a final read that did not return it, although it was known by then
}

func (e *element) lost() *Op {
	if e.absent != nil && e.known < e.absent.Invoke && (e.present == nil || e.present.Index < e.absent.Index) {
		return e.absent
	}
	return e.missed
}

func (e *element) stable() bool {
	return e.present != nil && (e.absent == nil || e.absent.Index < e.present.Index) && e.missed == nil
}

// follow returns the elements that were added to a set. If a read returned a value that cannot be in the set, it also
// returns that read and the value.
func follow(h History) (elements []*element, wrong *Op, value any) {
	place := map[any]int{}
	for i := range h {
		if op := &h[i]; (op.F == "add" || op.F == "broadcast") && op.Outcome != check.Failed {
			if at, again := place[identity(op.Value)]; again {
				elements[at].known = min(elements[at].known, op.Return)
				continue
			}
			place[identity(op.Value)] = len(elements)
			elements = append(elements, &element{add: op, known: op.Return})
		}
	}
	for _, read := range h.ok("read") {
		values, _ := read.Result.([]any)
		for _, v := range values {
			if at, added := place[identity(v)]; added && elements[at].add.Invoke <= read.Return {
				elements[at].present, elements[at].known = read, min(elements[at].known, read.Return)
			} else if wrong == nil {
				wrong, value = read, v
			}
		}
		for _, e := range elements {
			if e.present != read && e.add.Invoke <= read.Return {
				e.absent = read
				if read.Final && e.known < read.Invoke {
					e.missed = read
				}
			}
		}
	}
	return elements, wrong, value
}

// Set checks an eventually consistent set with the functions add (or broadcast) and read, as Jepsen's set-full does. An
// element is lost if the last read lacks it, and began after the element was acknowledged or read. Unlike set-full, Set
// holds every final read to that rule, and rejects values that nobody added.
//
// The verdict is undecided if an element was acknowledged too late for any read to show whether it was lost, or if a node
// answered none of its final reads.
func Set(h History) Report {
	const name = "set"
	elements, wrong, value := follow(h)
	lost := slices.DeleteFunc(slices.Clone(elements), func(e *element) bool { return e.lost() == nil })
	unread := slices.DeleteFunc(slices.Clone(elements), func(e *element) bool { return e.known == sim.Never || e.present != nil })
	reads := h.ok("read")
	malformed := slices.IndexFunc(reads, func(op *Op) bool { return op.Result != nil && !isList(op.Result) })
	keyed := slices.IndexFunc(reads, func(op *Op) bool { return len(list(op.Value)) == 2 && list(op.Value)[1] == nil })
	switch {
	case keyed >= 0:
		return undecided(name, fmt.Sprintf("%v names a key, want one set; check each key by itself, or leave out the model", reads[keyed]))
	case malformed >= 0:
		return undecided(name, fmt.Sprintf("%v returned %s, want a list of elements", reads[malformed], short(reads[malformed].Result)))
	case wrong != nil:
		return violated(name, wrong, "unexpected value: %v returned %s, which no operation had added", wrong, short(value))
	case len(lost) > 0:
		e := lost[0]
		return violated(name, e.lost(), "%d of %s lost: %s was added by %v, but is missing from %v",
			len(lost), brief.Count(len(elements), "value"), short(e.add.Value), e.add, e.lost())
	case !slices.ContainsFunc(elements, (*element).stable):
		return undecided(name, "no value was added and then read")
	case len(unread) > 0:
		return undecided(name, fmt.Sprintf("%d of %s may be lost: no read began after %v had added %s; end the test with a read",
			len(unread), brief.Count(len(elements), "value"), unread[0].add, short(unread[0].add.Value)))
	case h.unanswered() != nil:
		return noFinalState(name, h.unanswered())
	}
	return holds(name, "none of %s was lost", brief.Count(len(elements), "value"))
}

// StableLatencies returns, in increasing order, how long each element of a set took to appear in every later read. As in
// Jepsen, that is the time from its acknowledgment to the start of the last read that lacked it, in whole milliseconds.
func StableLatencies(h History) (latencies []time.Duration) {
	elements, _, _ := follow(h)
	for _, e := range elements {
		switch {
		case !e.stable():
		case e.absent == nil:
			latencies = append(latencies, 0)
		default:
			latencies = append(latencies, max(0, time.Duration(e.absent.Invoke+1-e.known)).Truncate(time.Millisecond))
		}
	}
	slices.Sort(latencies)
	return latencies
}
