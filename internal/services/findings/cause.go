package findings

import (
	"cmp"
	"slices"
	"time"

	"lightcone/internal/services/model"
	"lightcone/internal/stats"
	"lightcone/sim"
)

// awaited returns the mean number of calls in flight on each edge of the call graph during an interval. It samples the
// number at the end of each recording period, and excludes calls that no request waits for.
func (r *run) awaited(during *period) []float64 {
	span := [2]sim.Time{during.From, during.To}
	if known := r.open[span]; known != nil {
		return known
	}
	open, mean := make([]int, len(r.Edges)), make([]float64, len(r.Edges))
	for i := range over(r.Periods, during.To) {
		p := &r.Periods[i]
		for e := range open {
			open[e] += p.Edges[e].Open()
			if p.From >= during.From && !r.Edges[e].Call.NoWait {
				mean[e] += float64(float64(open[e]) * per(length(p), length(during)))
			}
		}
	}
	r.open[span] = mean
	return mean
}

// awaits returns the busiest edge to the service for which s waits most during p. ok is false if s spends more time
// working than waiting for other services.
func (r *run) awaits(s int, p *period) (edge int, ok bool) {
	open, c, out := r.awaited(p), &p.Services[s], r.out[s]
	byCallee := map[int]float64{}
	for _, e := range out {
		byCallee[r.Edges[e].To] += open[e]
	}
	i, most := greatest(len(out), func(i int) float64 { return byCallee[r.Edges[out[i]].To] })
	for j, e := range out {
		if r.Edges[e].To == r.Edges[out[i]].To && open[e] > open[out[i]] {
			i = j
		}
	}
	waits := c.Busy > 2*c.Working
	if !r.System.Services[s].HoldsWorkers() { // calls hold no worker, so callees never cause this service's queue
		waits = most > level(c.Working+c.Queued, p)
	}
	if most == 0 || !waits || r.back[out[i]] {
		return 0, false
	}
	return out[i], true
}

// culprit follows the chain of calls that s waits for during p, and returns the first service that spends more time
// working than waiting for other services.
func (r *run) culprit(s int, p *period) int {
	for e, ok := r.awaits(s, p); ok; e, ok = r.awaits(s, p) {
		s = r.Edges[e].To
	}
	return s
}

// causes returns, for each service, the number of failed user requests of which it was the root cause. A timeout or a
// rejection is attributed to the service that delayed the request, which may be downstream of the one where the request
// failed. If retries then overload an intermediate service, its failures still count against the service that caused
// the retries.
func (c *analysis) causes() []int {
	causes := make([]int, len(c.order))
	if errorsOf(&c.total.Users.Ended) == 0 {
		return causes
	}
	parts := divide(c.Periods[c.First:], 50)
	previous := map[int]int{} // by service: the cause of its failures in the previous part
	for i := range parts {
		p := &parts[i]
		for s := range p.Services {
			if p.Services[s].Blamed == 0 {
				delete(previous, s)
				continue
			}
			cause := c.causeIn(s, parts[:i+1])
			if trigger, ok := previous[s]; ok && c.calls(cause, trigger) && c.busyWithRetries(cause, p) {
				cause = trigger
			}
			causes[cause] += p.Services[s].Blamed
			previous[s] = cause
		}
	}
	return causes
}

// busyWithRetries reports whether service s is busy during p only because of retries or hedges: it serves more requests
// than there are first attempts.
func (r *run) busyWithRetries(s int, p *period) bool {
	now, times := &p.Services[s], r.amplified(p)[s]
	return per(now.Busy, now.Capacity) >= 0.8 && times >= 1.1 && float64(now.Served) > float64(now.Arrived)/times
}

// calls reports whether one service calls another, directly or through others.
func (r *run) calls(from, to int) bool {
	seen := map[int]bool{}
	var reaches func(int) bool
	reaches = func(e int) bool {
		s := r.Edges[e].To
		if r.back[e] || seen[s] {
			return false
		}
		seen[s] = true
		return s == to || slices.ContainsFunc(r.out[s], reaches)
	}
	return slices.ContainsFunc(r.out[from], reaches)
}

// causeIn returns the service that is the root cause of service s's failures in the last of the given periods.
func (c *analysis) causeIn(s int, sofar []period) int {
	p := &sofar[len(sofar)-1]
	if calls := along(p, c.in[s]); 2*calls.Ended[services.BreakerOpen] > p.Services[s].Blamed {
		// Use the cause of the failed attempts that opened the breaker or keep it open.
		for i := len(sofar) - 1; i > 0 && errorsOf(&calls.Tried) == 0; i-- {
			p = &sofar[i-1]
			calls = along(p, c.in[s])
		}
		s = c.origin(s, p)
	}
	if consumer, full := c.slowestConsumer(s, p); full {
		return c.rootCause(consumer, p)
	}
	// Processing errors, crashes and rejections by a rate limit are attributed to the service itself.
	if tried := along(p, c.in[s]).Tried; 2*(p.Services[s].Ended[services.Failed]+p.Services[s].Limited+tried[services.Crashed]) >= errorsOf(&tried) {
		return s
	}
	return c.rootCause(s, p)
}

// origin follows the errors that a service merely propagates during p to the service where they began.
func (r *run) origin(s int, p *period) int {
	for {
		tried, out := along(p, r.in[s]).Tried, r.out[s]
		i, most := greatest(len(out), func(i int) float64 { return float64(errorsOf(&p.Edges[out[i]].Ended) - p.Edges[out[i]].Fallbacks) })
		if most == 0 || r.back[out[i]] || 2*p.Services[s].Ended[services.CallFailed] <= errorsOf(&tried) {
			return s
		}
		s = r.Edges[out[i]].To
	}
}

// slowestConsumer returns the consumer with the most waiting messages, if s is a message queue that was full during p.
func (r *run) slowestConsumer(s int, p *period) (consumer int, full bool) {
	c, out, tried := &p.Services[s], r.out[s], along(p, r.in[s]).Tried
	if r.System.Services[s].Messages == nil || 2*c.Ended[services.Full] <= errorsOf(&tried) || c.Busy > stats.Saturated*c.Capacity {
		return 0, false
	}
	sofar := r.sum(r.Periods[:over(r.Periods, p.To)])
	i, most := greatest(len(out), func(i int) float64 { return float64(sofar.Edges[out[i]].Open()) })
	if most == 0 {
		return 0, false
	}
	return r.Edges[out[i]].To, true
}

// rootCause follows the chain of services that s waits for, and returns the last service whose incoming calls are
// delayed. If s simply has too few workers for a healthy dependency, the cause is s itself.
func (c *analysis) rootCause(s int, p *period) int {
	first := s
	patience, cause := forever, s
	for _, e := range c.in[s] {
		call := c.Edges[e].Call
		patience = min(patience, cmp.Or(call.Timeout, forever), cmp.Or(call.Deadline, forever))
	}
	for e, ok := c.awaits(s, p); ok; e, ok = c.awaits(s, p) {
		// By Little's law, the calls in flight are their rate times their duration.
		s = c.Edges[e].To
		open, calls := c.awaited(p)[e], rate(p.Edges[e].Calls, p)
		queued, tooSlow := pile(p, s) > open/2, open > float64(calls*patience.Seconds())/2 && patience < forever
		slower := c.calm > 0 && open > float64(3*calls*c.usualDuration(e))+2
		if queued || tooSlow || slower || calls == 0 {
			cause = s
		}
	}
	if cause == first {
		return c.straggler(first, p, patience)
	}
	return cause
}

// straggler returns the service below s whose calls use up the patience of s's callers. Only a few requests need make
// such calls, so they may be off the chain with the most calls in flight. It returns s if there are no such calls, or if
// s itself is short of workers or slow.
func (c *analysis) straggler(s int, p *period, patience time.Duration) int {
	own, limit := &p.Services[s], patience.Seconds()
	if patience == forever || c.short(s, p) || level(own.Working+own.Queued, p) > float64(rate(own.Arrived, p)*limit)/2 {
		return s
	}
	// The requests that time out during p made their calls up to one timeout earlier.
	window := new(c.sum(c.Periods[over(c.Periods, p.From.Add(-patience)):over(c.Periods, p.To)]))
	cause, longest := s, 0.0
	reached := map[int]bool{s: true}
	for _, caller := range c.order {
		for _, e := range c.out[caller] {
			if !reached[caller] || c.back[e] || c.Edges[e].Call.NoWait {
				continue
			}
			reached[c.Edges[e].To] = true
			spent := float64(c.awaited(window)[e] * length(window).Seconds())
			takes := spent / float64(max(window.Edges[e].Calls, 1))
			// Where a fault begins or ends, the window's fast calls dilute the mean.
			slow := takes > limit/2 || c.calm > 0 && takes > max(limit/8, 3*c.usualDuration(e))
			explains := spent > float64(float64(own.Blamed)*limit)/2
			if slow && explains && takes > longest {
				cause = c.culprit(c.Edges[e].To, window)
				longest = takes
			}
		}
	}
	return cause
}

// usualDuration is the mean time in seconds that a call on an edge took before the first fault.
func (c *analysis) usualDuration(edge int) float64 {
	return per(c.awaited(&c.usual)[edge], rate(c.usual.Edges[edge].Calls, &c.usual))
}

// culprits returns the services that cause the problems of other services, or of the users, during p.
func (c *analysis) culprits(p *period) map[int]bool {
	found := map[int]bool{}
	harmed := c.degradationIn(p, 0) != healthy
	for _, s := range c.order {
		if harmed && c.faulty(s, p) != nil && !c.unaffected(s, p) {
			found[s] = true
		}
		if !c.short(s, p) {
			continue
		}
		if cause := c.rootCause(s, p); cause != s {
			found[cause] = true
		}
	}
	return found
}

// short reports whether a service has too few workers for its requests during p.
func (r *run) short(s int, p *period) bool {
	return r.full(s, p) || pile(p, s) > 10+level(p.Services[s].Capacity, p)
}

// full reports whether a service has no worker to spare during p, or rejects requests for lack of one.
func (r *run) full(s int, p *period) bool {
	n := &p.Services[s]
	return per(n.Busy, n.Capacity) >= stats.Saturated && n.Arrived+n.Longest > 1 || exceeds(refused(n)-n.Limited, n.Ended.All(), 0)
}

// refused returns the number of requests that a service rejected, for lack of a worker or by its rate limit.
func refused(c *counts) int { return c.Ended[services.Full] + c.Ended[services.Shed] }

// faulty returns the start of the latest fault of a service, if any of its faults is active during p, and otherwise nil.
func (r *run) faulty(s int, p *period) (latest *services.Mark) {
	active := 0
	for i, m := range r.faults {
		switch {
		case m.Service != s:
		case m.Kind == services.FaultBegins && m.Time < p.To:
			active++
			latest = &r.faults[i]
		case m.Kind == services.FaultEnds && m.Time <= p.From:
			active--
		}
	}
	if active <= 0 {
		return nil
	}
	return latest
}

// unaffected reports whether the calls to a service succeed during p, and take about as long as before the first fault. A fault of
// such a service harms nobody, as when its other instances take over.
func (c *analysis) unaffected(s int, p *period) bool {
	for _, e := range c.in[s] {
		calls := &p.Edges[e]
		fail := exceeds(errorsOf(&calls.Tried), calls.Tried.All(), 0) || exceeds(errorsOf(&calls.Ended), calls.Ended.All(), 0)
		// By Little's law, the calls in flight are their rate times their duration.
		slower := c.calm > 0 && c.awaited(p)[e] > float64(2*rate(calls.Calls, p)*c.usualDuration(e))+1
		if fail || slower {
			return false
		}
	}
	return true
}
