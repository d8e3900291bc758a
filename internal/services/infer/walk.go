package infer

import (
	"cmp"
	"slices"
	"time"

	"lightcone/internal/services/spans"
)

// walker turns a forest into a log.
type walker struct {
	*forest
	log
	indexes map[operation]int32
	pending []call // a stack with the calls of the unfinished requests
	skewed  int
}

func newLog(f *forest) (l *log, skewed int) {
	w := &walker{forest: f, indexes: map[operation]int32{}, log: log{answered: map[[2]int32]int{}}}
	for _, root := range f.roots {
		if from := int32(len(w.requests)); w.usable(root) && !f.onlyPolls(root) {
			w.request(root)
			w.trees = append(w.trees, tree{from, int32(len(w.requests)), new(f.spans[root]), f.parent[root] == missingParent})
		}
	}
	return new(w.log), w.skewed
}

// usable reports whether a span says anything. Producers and consumers often have no duration.
func (w *walker) usable(i int32) bool {
	s := &w.spans[i]
	if s.Is(spans.Untimed) && len(w.children(i)) == 0 && (s.Start == 0 || s.Kind != spans.Producer && s.Kind != spans.Consumer) {
		w.skipped.Add(1, "span", "missing or negative duration")
		return false
	}
	return true
}

func (w *walker) intern(op operation) int32 {
	i, ok := w.indexes[op]
	if !ok {
		i = int32(len(w.operations))
		w.indexes[op], w.operations = i, append(w.operations, op)
	}
	return i
}

// begin adds a request for a span, and returns its index.
func (w *walker) begin(op operation, s *spans.Span) int32 {
	w.requests = append(w.requests, request{
		operation: w.intern(op), instance: s.Instance, start: s.Start, duration: s.Duration, gap: -1, failed: s.Is(spans.Failed),
		weight: s.Weight, rateLimited: s.Is(spans.RateLimited), refused: s.Is(spans.Refused),
	})
	return int32(len(w.requests) - 1)
}

// finish gives a request the calls that were made since the stack had the given height.
func (w *walker) finish(i int32, height int) {
	r, calls := &w.requests[i], w.pending[height:]
	slices.SortStableFunc(calls, func(a, b call) int { return cmp.Compare(a.start, b.start) })
	r.from = int32(len(w.calls))
	w.calls, w.pending = append(w.calls, calls...), w.pending[:height]
	r.to = int32(len(w.calls))
}

// request adds the request that begins with a span, and all requests that descend from it.
func (w *walker) request(i int32) int32 {
	s, height := &w.spans[i], len(w.pending)
	r := w.begin(operation{service: s.Service, name: s.Name}, s)
	if s.Is(spans.Untimed) || s.Kind == spans.Consumer { // Brave's consumer span ends before the processing begins
		failed := w.stretch(i, s)
		w.requests[r].start, w.requests[r].duration, w.requests[r].failed = s.Start, s.Duration, failed
	}
	if sends(s) {
		w.outgoing(i, s)
	} else {
		w.local(i, s)
	}
	w.finish(r, height)
	return r
}

// stretch extends a span over the children that continue its work, and reports whether the work failed.
func (w *walker) stretch(i int32, s *spans.Span) (failed bool) {
	for _, c := range w.children(i) {
		child := &w.spans[c]
		if child.Is(spans.Untimed|spans.Linked) || !s.Is(spans.Untimed) && (child.Service != s.Service || sends(child)) {
			continue
		}
		if s.Start == 0 {
			s.Start = child.Start
		}
		if s.Is(spans.Untimed) && child.Service != s.Service {
			s.Duration = max(s.Duration, child.Duration)
		} else if d := time.Duration(child.End() - s.Start); d < 24*time.Hour {
			s.Duration = max(s.Duration, d)
		}
		failed = failed || child.Is(spans.Failed) && !sends(child)
	}
	return failed || s.Is(spans.Failed)
}

// local collects the calls below span i, which is part of the request that began with the span top.
func (w *walker) local(i int32, top *spans.Span) {
	var foreign []placed
	for _, c := range w.children(i) {
		child, height := &w.spans[c], len(w.pending)
		switch {
		case !w.usable(c):
			continue
		case sends(child) || w.actsAsClient(c, top):
			w.outgoing(c, top)
		case continues(top, child):
			w.local(c, top)
		case child.Kind == spans.Consumer:
			w.send(&spans.Span{Service: top.Service, Start: w.spans[i].Start, Flags: spans.Follows | spans.Broker}, []int32{c})
		default:
			w.direct(c)
		}
		for j := height; j < len(w.pending) && child.Is(spans.Follows); j++ {
			w.pending[j].follows = true
		}
		if len(w.pending) == height+1 && !w.pending[height].follows && otherClock(top, child) {
			foreign = append(foreign, placed{height, child})
		}
	}
	if frame := &w.spans[i]; frame.Is(spans.Untimed) && frame != top {
		w.align(foreign, top)
	} else {
		w.align(foreign, frame)
	}
}

// continues reports whether a child is more work for the same request, such as an internal span, or the second server
// span of a framework or a sidecar.
func continues(top, child *spans.Span) bool {
	if child.Service != top.Service && child.Service != 0 || child.Is(spans.Linked) {
		return false
	}
	return child.Kind == spans.Internal || child.Kind == top.Kind
}

// actsAsClient reports whether a span without a kind only wraps one span of another service.
func (w *walker) actsAsClient(i int32, top *spans.Span) bool {
	s, children := &w.spans[i], w.children(i)
	if !s.Is(spans.NoKind) || s.Service != top.Service || len(children) != 1 {
		return false
	}
	child := &w.spans[children[0]]
	return !sends(child) && !continues(top, child) && !child.Is(spans.Follows)
}

// direct adds a call for a server span that has no client span of its own.
func (w *walker) direct(i int32) {
	callee := w.request(i)
	r := &w.requests[callee]
	w.pending = append(w.pending, call{start: r.start, end: r.start + int64(r.duration), callee: callee, failed: r.failed, clientless: true})
}

// below sorts the descendants of a client or producer span into those that received the call, and further client or
// producer spans of the same service. It looks through internal spans.
func (w *walker) below(i int32, service spans.Text, remote, nested []int32) (_, _ []int32) {
	for _, c := range w.children(i) {
		switch child := &w.spans[c]; {
		case !w.usable(c):
		case receives(child) || child.Service != service && child.Service != 0:
			remote = append(remote, c)
		case sends(child):
			nested = append(nested, c)
		default:
			remote, nested = w.below(c, service, remote, nested)
		}
	}
	return remote, nested
}

// outgoing adds the calls that a client or producer span stands for.
func (w *walker) outgoing(i int32, top *spans.Span) {
	s := &w.spans[i]
	if s.Is(spans.Untimed) && s.Start == 0 {
		s.Start = top.Start
	}
	remote, nested := w.below(i, cmp.Or(s.Service, top.Service), nil, nil)
	if s.Kind == spans.Producer || len(remote) > 0 { // a client span inside it is the transport, such as the request to the broker
		nested = slices.DeleteFunc(nested, func(c int32) bool { return w.spans[c].Kind == spans.Client && len(w.children(c)) == 0 })
	}
	switch {
	case s.Kind == spans.Producer || len(remote) > 0 && w.spans[remote[0]].Kind == spans.Consumer:
		if len(remote) > 0 || len(nested) == 0 {
			w.send(s, remote)
		}
	case len(remote) == 1 && !s.Is(spans.Untimed):
		w.pair(s, remote[0])
	case len(remote) > 0: // a proxy without spans retried or fanned out
		var foreign []placed
		for _, c := range remote {
			w.direct(c)
			foreign = append(foreign, placed{len(w.pending) - 1, &w.spans[c]})
		}
		w.align(foreign, s)
	case len(nested) == 0 || s.Is(spans.Database):
		op := clientOperation(s)
		if s.Service != top.Service && s.Peer == 0 { // some tracers report a database's spans under its name
			op.peer = s.Service
		}
		w.add(s, w.begin(op, s))
		return
	}
	for _, c := range nested {
		w.outgoing(c, top)
	}
}

func clientOperation(s *spans.Span) operation {
	return operation{role: external, service: s.Service, name: s.Name, peer: s.Peer, flags: s.Flags & spans.Database}
}

func (w *walker) add(s *spans.Span, callee int32) {
	w.pending = append(w.pending, call{start: s.Start, end: s.End(), callee: callee, failed: w.requests[callee].failed, follows: s.Is(spans.Follows)})
}

// pair adds the call of a client span and its server span. Only their durations are compared, so skew has no effect.
func (w *walker) pair(client *spans.Span, server int32) {
	callee := w.request(server)
	r := &w.requests[callee]
	r.failed = r.failed || client.Is(spans.Failed)
	w.add(client, callee)
	switch k := &w.pending[len(w.pending)-1]; {
	case w.spans[server].Is(spans.Untimed):
		r.duration = max(r.duration, client.Duration)
	case r.duration <= client.Duration:
		r.gap = client.Duration - r.duration
		if slack := int64(time.Millisecond); r.start < k.start-slack || r.start+int64(r.duration) > k.end+slack {
			w.skewed++
		}
	case !k.failed && r.duration > 2*client.Duration+time.Millisecond: // the server responded first and worked later
		k.follows = true
	}
	w.answered[[2]int32{w.intern(clientOperation(client)), r.operation}]++
}

// send adds a call to a queue, and the queue's deliveries.
func (w *walker) send(producer *spans.Span, consumers []int32) {
	op := operation{role: queue, service: producer.Service, peer: producer.Peer, flags: producer.Flags & spans.Broker}
	for _, c := range consumers {
		if s := &w.spans[c]; (op.peer == 0 || op.flags != 0 && !s.Is(spans.Broker)) && s.Peer != 0 {
			op.peer, op.flags = s.Peer, s.Flags&spans.Broker
		}
	}
	r, height := w.begin(op, producer), len(w.pending)
	for _, c := range consumers {
		w.direct(c)
	}
	w.finish(r, height)
	w.add(producer, r)
}
