package findings

import (
	"fmt"
	"slices"
	"time"

	"lightcone/internal/text/prose"
)

// hungCalls describes calls on one edge that will never be answered.
type hungCalls struct {
	edge, n int
	why     string
}

// hungAfter returns the age at which an unanswered call is considered hung.
func hungAfter(all *period) time.Duration {
	return max(2*all.Users.Latency.Quantile(1), length(all)/250)
}

// hungCalls finds the calls without a timeout that are old at the end of the run, and that no service is working on.
func (r *run) hungCalls() (list []hungCalls) {
	all := r.sum(r.Periods)
	lately := r.since(r.end().Add(-hungAfter(&all)))
	for i, e := range r.Edges {
		old := all.Edges[i].Open() - lately.Edges[i].Calls
		if e.Call.Timeout > 0 || e.Call.Deadline > 0 || e.Call.NoWait || old <= 0 {
			continue
		}
		sent, there, now := &all.Edges[i], &all.Services[e.To], &lately.Services[e.To]
		lost := sent.Attempts - sent.Tried.All() - sent.Withdrawn - lately.Edges[i].Attempts - (there.Arrived - there.Ended.All() - there.Canceled)
		switch {
		case lost > 0 && len(r.faults)+all.Users.Ended.All() > 0:
			list = append(list, hungCalls{i, min(old, lost), "whose request or response never arrived"})
		case r.back[i] && now.Served == 0 && now.Working == 0 && now.Queued > 0:
			list = append(list, hungCalls{i, old, "whose workers are all held by requests that wait in this cycle"})
		}
	}
	return list
}

func (r *run) hanging() string {
	var parts []string
	for _, h := range r.hungCalls() {
		parts = append(parts, fmt.Sprintf("at least %d from %s to %s, %s", h.n, r.name(r.Edges[h.edge].From), r.name(r.Edges[h.edge].To), h.why))
	}
	return when(parts != nil, "Calls without a timeout are still hanging at the end: "+prose.And(parts[:min(3, len(parts))])+".")
}

// stuckBreakers returns the call graph edges whose circuit breaker is stuck half-open because its probe request is
// hung.
func (r *run) stuckBreakers() (edges []int) {
	if len(r.Probes) == 0 {
		return nil
	}
	limit := hungAfter(new(r.sum(r.Periods)))
	for _, p := range r.Probes {
		if p.Age > limit {
			edges = append(edges, p.Edge)
		}
	}
	return edges
}

// flaps reports whether health checks have ejected some instance of a service more than once without a fault.
func (r *run) flaps(s int) bool { return r.total.Services[s].Ejected > r.System.Services[s].Most() }

// selfInflicted returns one clause for each circuit breaker, health check or outlier detection that is not doing its job.
func (r *run) selfInflicted() (clauses []string) {
	for _, e := range slices.Compact(slices.Sorted(slices.Values(r.stuckBreakers()))) {
		clauses = append(clauses, fmt.Sprintf("the breaker from %s to %s stays half-open, because its probe has no timeout and got no response",
			r.name(r.Edges[e].From), r.name(r.Edges[e].To)))
	}
	for _, s := range r.order {
		if r.flaps(s) {
			clauses = append(clauses, fmt.Sprintf("the health checks of %s are flapping: they took an instance out %d times while no fault was active",
				r.name(s), r.total.Services[s].Ejected))
		}
		if c := &r.total.Services[s]; c.Spared > 0 && c.Outliers == 0 {
			clauses = append(clauses, fmt.Sprintf("outlier detection found a failing instance of %s %s, but max-ejected allowed no ejection: raise it, or set always-one",
				r.name(s), prose.Count(c.Spared, "time")))
		}
	}
	return clauses
}
