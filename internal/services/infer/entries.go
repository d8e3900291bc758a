package infer

import (
	"cmp"

	"lightcone/internal/services/spans"
)

// census holds what the whole log says about who calls whom, which decides what a root span means.
type census struct {
	serves   map[spans.Text]bool // the service has server or consumer spans, or is called by name
	works    map[spans.Text]bool // the service has spans other than client and producer spans, or is a proxy
	drives   map[spans.Text]bool // one of the service's root spans calls a traced service or a queue with consumers
	called   map[int32]int       // by operation
	orphaned map[int32]int
}

func takeCensus(all []spans.Span, l *log) census {
	c := census{map[spans.Text]bool{}, map[spans.Text]bool{}, map[spans.Text]bool{}, map[int32]int{}, map[int32]int{}}
	for i := range all {
		s := &all[i]
		if receives(s) {
			c.serves[s.Service] = true
		}
		if !sends(s) || s.Is(spans.Proxy) {
			c.works[s.Service] = true
		}
	}
	for _, k := range l.calls {
		c.called[l.requests[k.callee].operation]++
		if op := l.operationOf(k.callee); op.role == traced {
			c.serves[op.service] = true
		} else if op.peer != 0 {
			c.serves[op.peer] = true
		}
	}
	for _, t := range l.trees {
		if t.orphan {
			c.orphaned[l.requests[t.from].operation]++
		}
		for _, k := range l.callsOf(&l.requests[t.from]) {
			if l.reached(k) {
				c.drives[t.root.Service] = true
			}
		}
	}
	return c
}

// reached reports whether a call led to spans of another service.
func (l *log) reached(k call) bool {
	r := &l.requests[k.callee]
	return l.operations[r.operation].role == traced || r.to > r.from
}

// fragment reports whether a tree is a piece of a larger trace. A server span whose parent is missing is an entry
// request instead if most of its kind are like it: its caller is then not traced at all.
func (c census) fragment(l *log, t tree) bool {
	op := l.requests[t.from].operation
	if receives(t.root) {
		return t.orphan && c.called[op] >= c.orphaned[op]
	}
	return t.orphan && c.serves[t.root.Service] && !t.root.Is(spans.Proxy)
}

// findEntries returns the requests that came from outside the system, and drops the trees that are not part of it.
// A service that only has client spans at the roots of traces is a load generator, so its calls are the entries.
func findEntries(all []spans.Span, l *log, skipped *spans.Skips) (entries []int32, generators []spans.Text, orphans int) {
	c, whole := takeCensus(all, l), false
	for _, t := range l.trees {
		whole = whole || !c.fragment(l, t)
	}
	seen := map[spans.Text]bool{}
	for _, t := range l.trees {
		root, service := &l.requests[t.from], t.root.Service
		switch {
		case whole && c.fragment(l, t):
			skipped.Add(1, "trace fragment", "the parent span is missing")
			for i := t.from; i < t.to; i++ {
				l.requests[i].dropped = true
			}
		case !c.works[service] && c.drives[service]:
			if root.dropped = true; !seen[service] {
				seen[service], generators = true, append(generators, service)
			}
			for _, k := range l.callsOf(root) {
				if l.reached(k) || l.operationOf(k.callee).role == queue {
					entry := &l.requests[k.callee] // Jaeger tags only the root span with its sampler
					entry.weight, entry.rateLimited = cmp.Or(entry.weight, root.weight), root.rateLimited
					entries = append(entries, k.callee)
				} else {
					l.requests[k.callee].dropped = true
					skipped.Add(1, "span", "a load generator's request that has no server span")
				}
			}
		default:
			if entries = append(entries, t.from); t.orphan {
				orphans++
			}
		}
	}
	return entries, generators, orphans
}
