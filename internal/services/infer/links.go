package infer

import (
	"time"

	"lightcone/internal/services/spans"
)

// followLinks gives a span the parent that one of its links names. Links to client and producer spans go first, since
// they are the surest sign of a call.
func (f *forest) followLinks(links []spans.Link) {
	adopted := map[int]bool{}
	for _, senders := range []bool{true, false} {
		for _, l := range links {
			child, end := f.find(l.From, 0, len(f.spans))
			cause, causeEnd := f.find(l.To, 0, len(f.spans))
			switch {
			case child == end || adopted[child]:
			case cause == causeEnd:
				if f.parent[child] == noParent && receives(&f.spans[child]) {
					f.parent[child] = missingParent
				}
			case sends(&f.spans[cause]) == senders && !f.descends(cause, child):
				adopted[child] = f.adopt(child, cause)
			}
		}
	}
}

// descends reports whether a span is the ancestor or lies below it, so that a link to it would close a cycle.
func (f *forest) descends(span, ancestor int) bool {
	for depth := 0; span >= 0 && span != ancestor && depth < MaxDepth; depth++ {
		span = int(f.parent[span])
	}
	return span >= 0
}

// adopt makes a linked span the parent of a child if it caused the child's work, and reports whether it did.
func (f *forest) adopt(child, linked int) bool {
	s := &f.spans[child]
	cause := &f.spans[linked]
	parent := f.parent[child]
	switch {
	case sends(s) || parent >= 0 && f.spans[parent].Kind == spans.Producer:
		return false
	case cause.Kind == spans.Producer && (s.Kind == spans.Consumer || parent < 0):
		s.Kind = spans.Consumer
		if parent >= 0 && f.spans[parent].Kind == spans.Consumer && f.spans[parent].Name != s.Name {
			f.polls[spanName{f.spans[parent].Service, f.spans[parent].Name}] = true
		}
	case parent >= 0:
		return false
	case s.Kind == spans.Consumer:
		if cause.Kind == spans.Consumer {
			return false
		}
	case cause.Kind == spans.Client:
		s.Kind = spans.Server
	case s.Service == cause.Service && nested(s, cause):
		// The service began a new trace within the request, so the span is an ordinary child.
	case s.Service == cause.Service && (s.Name == cause.Name || s.Kind == spans.Server):
		return false // the link names an earlier attempt, run or page of a session
	case s.Service != cause.Service && during(s, cause):
		s.Flags |= spans.Linked
	case s.Kind == spans.Server:
		return false // the request came later, from another caller
	default: // background work that the linked span started
		s.Flags |= spans.Linked | spans.Follows
	}
	f.parent[child] = int32(linked)
	return true
}

// onlyPolls reports whether a root span is a consumer's wait for messages. The spans that processed them, if any came, have
// moved to their producers, and what is left is no user's request.
func (f *forest) onlyPolls(root int32) bool {
	s := &f.spans[root]
	return f.polls[spanName{s.Service, s.Name}] && len(f.children(root)) == 0
}

// clockSlack is the skew between two hosts that during allows for.
const clockSlack = int64(10 * time.Millisecond)

// during reports whether a span may lie within a span of another host.
func during(inner, outer *spans.Span) bool {
	return inner.Duration <= outer.Duration && inner.Start >= outer.Start-clockSlack && inner.End() <= outer.End()+clockSlack
}

// nested reports whether a span is part of the work of another span of the same service.
func nested(inner, outer *spans.Span) bool {
	// Slack at the start would also admit a retry, or the next page of a session.
	if inner.Start < outer.Start || inner.Start >= outer.End() {
		return false
	}
	if inner.Kind != spans.Server {
		return inner.End() <= outer.End() // a job that outlives the request is background work
	}
	if outer.Kind != spans.Server && outer.Parent == 0 {
		return false // a span for a whole process or connection contains many requests
	}
	return during(inner, outer) // a handler may end just after the response
}
