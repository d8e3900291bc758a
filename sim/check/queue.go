package check

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// never is the dequeue time of an element that was never dequeued. It is later than open, the response time of a
// dequeue that got no response.
const never = sim.Never

// open is the response time assigned to a dequeue that got no response.
const open = sim.Never - 1

// element is a value in a queue of distinct values.
type element struct {
	enq, deq int32    // deq is noOp if it was never dequeued
	in, to   sim.Time // invocation and response of its enqueue
	from, by sim.Time // invocation and response of its dequeue
}

// queueCase is a queue history in which each value is enqueued once. It is non-linearizable if and only if one of these
// holds (Henzinger, Sezgin & Vafeiadis 2013, theorem 1): a value is dequeued without being enqueued, or twice, or out
// of order; or a dequeue finds the queue empty although it held some value throughout.
type queueCase struct {
	objectOps []objectOp
	elements  []element
	empties   []int32
	lost      []int32 // unanswered dequeues, which may have taken an element not known to be dequeued
}

// newQueueCase groups the operations by element. ok is false if a value was enqueued twice. bad is set if a violation
// is already evident.
func newQueueCase(objectOps []objectOp) (q *queueCase, bad *Report, ok bool) {
	q = &queueCase{objectOps: objectOps}
	of := make(map[string]int32, len(objectOps)/2)
	for i := range objectOps {
		if d := &objectOps[i]; d.does == doEnqueue {
			if _, twice := of[d.value]; twice {
				return nil, nil, false
			}
			of[d.value] = int32(len(q.elements))
			q.elements = append(q.elements, element{enq: int32(i), deq: noOp, in: d.invoke, to: d.ret, from: never, by: never})
		}
	}
	for i := range objectOps {
		d := &objectOps[i]
		switch {
		case d.does != doDequeue:
		case d.outcome == Unknown:
			q.lost = append(q.lost, int32(i))
		case d.none:
			q.empties = append(q.empties, int32(i))
		default:
			n, there := of[d.value]
			if r := q.take(n, there, int32(i)); r != nil {
				return q, r, true
			}
		}
	}
	q.elements = slices.DeleteFunc(q.elements, func(e element) bool { return e.deq == noOp && objectOps[e.enq].outcome == Unknown })
	for i := range q.elements {
		q.elements[i].to = min(q.elements[i].to, q.elements[i].by) // it was enqueued before it was dequeued
	}
	return q, nil, true
}

// take records that a dequeue returned an element.
func (q *queueCase) take(n int32, there bool, i int32) *Report {
	d := &q.objectOps[i]
	said := fmt.Sprintf("%s dequeued %s at %s, ", clientName(d.client), word(d.value), d.when())
	var r Report
	switch {
	case !there:
		r = told(said+"which nobody enqueued", *d)
	case d.ret < q.elements[n].in:
		w := q.objectOps[q.elements[n].enq]
		r = told(said+fmt.Sprintf("before %s began to enqueue it at %v", clientName(w.client), w.invoke), w, *d)
	case q.elements[n].deq != noOp:
		other := q.objectOps[q.elements[n].deq]
		r = told(said+fmt.Sprintf("which %s dequeued too, at %s", clientName(other.client), other.when()), q.objectOps[q.elements[n].enq], other, *d)
	default:
		q.elements[n].deq, q.elements[n].from, q.elements[n].by = i, d.invoke, d.ret
		return nil
	}
	return &r
}

// decide returns a violation, or nil if it finds none. sure is false if the violation depends on a guess about which
// elements the unanswered dequeues took.
func (q *queueCase) decide() (bad *Report, sure bool) {
	q.guessLost()
	if r := q.disorder(); r != nil {
		return r, true
	}
	if r := q.notEmpty(); r != nil {
		return r, len(q.lost) == 0
	}
	return nil, true
}

// byEnd returns the elements sorted by their enqueue's response, and byStart by its invocation.
func (q *queueCase) byEnd() []int32 {
	return q.sorted(func(e *element) sim.Time { return e.to })
}
func (q *queueCase) byStart() []int32 {
	return q.sorted(func(e *element) sim.Time { return e.in })
}

func (q *queueCase) sorted(by func(*element) sim.Time) []int32 {
	order := make([]int32, len(q.elements))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortStableFunc(order, func(a, b int32) int { return compareTime(by(&q.elements[a]), by(&q.elements[b])) })
	return order
}

// guessLost assigns the elements not known to be dequeued to the unanswered dequeues. The elements that must leave
// first go to the dequeues invoked first. This greedy assignment succeeds whenever any assignment does.
func (q *queueCase) guessLost() {
	if len(q.lost) == 0 {
		return
	}
	type due struct {
		n  int32
		at sim.Time
	}
	var dues []due
	after, next := q.byStart(), len(q.elements)
	first := never // earliest dequeue response among the elements enqueued later
	ends := q.byEnd()
	for i := len(ends) - 1; i >= 0; i-- {
		e := &q.elements[ends[i]]
		for next > 0 && q.elements[after[next-1]].in > e.to {
			next--
			first = min(first, q.elements[after[next]].by)
		}
		if e.deq == noOp {
			dues = append(dues, due{ends[i], first})
		}
	}
	slices.SortStableFunc(dues, func(a, b due) int {
		if c := compareTime(a.at, b.at); c != 0 {
			return c
		}
		return compareTime(q.elements[a.n].in, q.elements[b.n].in)
	})
	slices.SortStableFunc(q.lost, func(a, b int32) int { return compareTime(q.objectOps[a].invoke, q.objectOps[b].invoke) })
	for i := range min(len(dues), len(q.lost)) {
		e := &q.elements[dues[i].n]
		e.deq, e.from, e.by = q.lost[i], q.objectOps[q.lost[i]].invoke, open
	}
}

// disorder looks for an element that was enqueued before another and dequeued after it.
func (q *queueCase) disorder() *Report {
	ends, last := q.byEnd(), int32(noOp) // the last-dequeued element among those enqueued so far
	for _, b := range q.byStart() {
		e := &q.elements[b]
		for len(ends) > 0 && q.elements[ends[0]].to < e.in {
			if last == noOp || q.elements[ends[0]].from > q.elements[last].from {
				last = ends[0]
			}
			ends = ends[1:]
		}
		if last != noOp && e.by < q.elements[last].from {
			r := q.overtaken(&q.elements[last], e)
			return &r
		}
	}
	return nil
}

// overtaken returns the report for an element a that was enqueued before b but dequeued after it.
func (q *queueCase) overtaken(a, b *element) Report {
	first, second, out := q.objectOps[a.enq], q.objectOps[b.enq], q.objectOps[b.deq]
	says := fmt.Sprintf("%s dequeued %s at %s, but %s was before it in the queue, ", clientName(out.client), word(out.value), out.when(), word(first.value))
	ops := []objectOp{first, second, out}
	if a.deq == noOp {
		says += "and nobody had taken it"
	} else {
		ops = append(ops, q.objectOps[a.deq])
		says += fmt.Sprintf("and nobody took it before %v", a.from)
	}
	if len(q.lost) > 0 {
		says += fmt.Sprintf(", nor %s %s without reply explain it", verb(len(q.lost), "does", "do"), prose.Count(len(q.lost), "dequeue"))
	}
	return told(says, ops...)
}

// notEmpty looks for a dequeue that found nothing although the queue certainly held an element throughout. An element
// is certainly present from the response of its enqueue to the invocation of its dequeue.
func (q *queueCase) notEmpty() *Report {
	if len(q.empties) == 0 {
		return nil
	}
	var spans [][]int32 // runs of elements whose intervals overlap
	var ends []sim.Time
	for _, n := range q.byEnd() {
		e := &q.elements[n]
		switch last := len(spans) - 1; {
		case e.to >= e.from:
		case last >= 0 && e.to < ends[last]:
			if e.from > ends[last] { // other elements do not extend the run
				spans[last], ends[last] = append(spans[last], n), e.from
			}
		default:
			spans, ends = append(spans, []int32{n}), append(ends, e.from)
		}
	}
	for _, i := range q.empties {
		d := &q.objectOps[i]
		at, _ := slices.BinarySearchFunc(spans, d.invoke, func(s []int32, t sim.Time) int {
			if q.elements[s[0]].to < t {
				return -1
			}
			return 1
		})
		if at > 0 && ends[at-1] > d.ret {
			r := q.full(d, spans[at-1])
			return &r
		}
	}
	return nil
}

// full returns the report for a dequeue that found nothing, listing the elements that were present.
func (q *queueCase) full(d *objectOp, span []int32) Report {
	ops := []objectOp{*d}
	var there []string
	for i, n := range span {
		e := &q.elements[n]
		before := i+1 < len(span) && q.elements[span[i+1]].to < d.invoke // the next element already covers the start
		if before || e.from < d.invoke || e.to > d.ret {
			continue
		}
		there = append(there, word(q.objectOps[e.enq].value))
		ops = append(ops, q.objectOps[e.enq])
		if e.deq != noOp {
			ops = append(ops, q.objectOps[e.deq])
		}
	}
	held := there[0]
	if len(there) > 1 {
		held = fmt.Sprintf("%s, and then others up to %s", there[0], there[len(there)-1])
	}
	return told(fmt.Sprintf("%s found the queue empty at %s, but it held %s", clientName(d.client), d.when(), held), ops...)
}
