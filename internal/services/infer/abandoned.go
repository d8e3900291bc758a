package infer

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// timeoutSlack is the share by which the length of a call that timed out may differ from the timeout.
const timeoutSlack = 0.1

// edge is the calls of one service to another.
type edge struct{ from, to *Service }

// route is the calls of one service to one endpoint of another, or to all of them if endpoint is nil.
type route struct {
	edge
	endpoint *Endpoint
}

func routeTo(from *Service, to *Endpoint) route { return route{edge{from, to.Service}, to} }

// eachAttempt visits the calls of all requests, except the deliveries of queues.
func (b *builder) eachAttempt(visit func(route, *call)) {
	for i := range b.log.requests {
		r := &b.log.requests[i]
		if r.dropped || b.log.operations[r.operation].role == queue {
			continue
		}
		for j := r.from; j < r.to; j++ {
			k := &b.log.calls[j]
			callee := b.endpoints[b.log.requests[k.callee].operation]
			visit(routeTo(b.endpoints[r.operation].Service, callee), k)
		}
	}
}

// findTimeouts sets the timeout of each route, from the options or else from the traces. It then turns the failures that
// a timeout explains into slow requests, since the scenario would otherwise count them twice: as errors of the callee,
// and again when its slow requests time out.
func (b *builder) findTimeouts(entries []int32) {
	b.timeouts = b.observedTimeouts()
	inferred := map[string]bool{}
	b.eachAttempt(func(e route, k *call) {
		if given, ok := forCall(b.Timeouts, e.edge); ok {
			b.timeouts[e] = given
		} else if timeout := b.timeouts[e]; timeout > 0 && k.failed {
			inferred[fmt.Sprintf("%s:%s=%v", e.from.Name, e.to.Name, timeout)] = true
		}
	})
	if len(inferred) > 0 {
		b.note("Callers gave up after a fixed time while the callee worked on, which is taken for a timeout: %s.",
			some(slices.Sorted(maps.Keys(inferred))))
	}
	b.eachAttempt(func(e route, k *call) {
		if k.failed && reaches(k.length(), b.timeouts[e]) {
			b.excuse(k.callee, b.timeouts[e])
		}
	})
	for _, i := range entries {
		if r := &b.log.requests[i]; r.failed && reaches(r.duration+max(r.gap, 0), b.Timeout) {
			b.excuse(i, b.Timeout)
		}
	}
}

func (k *call) length() time.Duration { return time.Duration(k.end - k.start) }

// reaches reports whether a wait lasted about as long as a timeout, or longer.
func reaches(wait, timeout time.Duration) bool {
	return timeout > 0 && float64(wait) >= (1-timeoutSlack)*float64(timeout)
}

// observedTimeouts finds the routes on which callers gave up while the callee was still working. There must be at least
// two such calls, nearly all of one length, and no call may have lasted much longer. A timeout applies to all
// endpoints of the callee, unless the calls to one of them contradict it.
func (b *builder) observedTimeouts() map[route]time.Duration {
	abandoned := map[route][]time.Duration{}
	longest := map[route]time.Duration{}
	b.eachAttempt(func(e route, k *call) {
		for _, e := range []route{e, {edge: e.edge}} {
			longest[e] = max(longest[e], k.length())
			if k.failed && !k.clientless && b.log.requests[k.callee].duration > k.length() {
				abandoned[e] = append(abandoned[e], k.length())
			}
		}
	})
	timeouts := map[route]time.Duration{}
	for e, lengths := range abandoned {
		slices.Sort(lengths)
		timeout := percentile(lengths, 50).Round(time.Millisecond)
		if len(lengths) >= 2 && reaches(percentile(lengths, 10), timeout) && reaches(timeout, longest[e]) {
			timeouts[e] = timeout
		}
	}
	for e := range longest {
		if common, ok := timeouts[route{edge: e.edge}]; ok {
			timeouts[e] = common
		}
	}
	return timeouts
}

// excuse marks a request as one that timed out. If its span ends at the timeout, because it was canceled or is the
// caller's own, it gets a length at which it times out in the scenario too.
func (b *builder) excuse(request int32, timeout time.Duration) {
	r := &b.log.requests[request]
	b.prolong(r, max(time.Duration((1+timeoutSlack)*float64(timeout))-r.duration, 0))
}

// prolong marks a request as abandoned and lengthens it, and likewise the calls that were canceled with it.
func (b *builder) prolong(r *request, extra time.Duration) {
	if r.abandoned {
		return
	}
	for j := r.from; j < r.to; j++ {
		k := &b.log.calls[j]
		callee := &b.log.requests[k.callee]
		own := b.timeouts[routeTo(b.endpoints[r.operation].Service, b.endpoints[callee.operation])]
		if k.failed && reaches(time.Duration(k.end-r.start), r.duration) && !reaches(k.length(), own) {
			k.failed = false
			k.end += int64(extra)
			b.prolong(callee, extra)
		}
	}
	r.abandoned = true
	r.duration += extra
}

// findCancellations finds the calls that failed together with a parallel call, in requests that failed. Callers cancel
// their other calls when one fails, and the scenario would otherwise count that one failure at every callee.
func (b *builder) findCancellations() {
	for i := range b.log.requests {
		r := &b.log.requests[i]
		if r.dropped || !r.failed || b.log.operations[r.operation].role == queue {
			continue
		}
		calls := b.log.callsOf(r)
		var last *call
		for j := range calls {
			if k := &calls[j]; k.failed && !k.follows && (last == nil || k.end > last.end) {
				last = k
			}
		}
		if last == nil {
			continue
		}
		slack := int64(max(time.Millisecond, last.length()/20))
		together := func(k *call) bool { return k.failed && !k.follows && k.end >= last.end-slack }
		cause := last
		for j := range calls {
			if k := &calls[j]; together(k) && k.end < cause.end && k.end > last.start {
				cause = k
			}
		}
		for j := range calls {
			if k := &calls[j]; k != cause && together(k) && k.start < cause.end && k.end >= cause.end {
				k.failed = false
				b.prolong(&b.log.requests[k.callee], 0)
			}
		}
	}
}
