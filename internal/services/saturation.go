package services

import (
	"math"
	"slices"
	"time"

	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
)

const (
	// fullyUsed is the demand, as a share of a service's workers, at which the service cannot keep up.
	fullyUsed = 0.985
	// tolerated is the share of calls from one service to another that may be shed or time out before the system counts
	// as saturated.
	tolerated = 0.01
)

// reading holds the measured load on each service in one run, excluding the warm-up.
type reading struct {
	*model.Record
	total model.Period
	use   []use // by service
}

// use is the load on a service or, if its instances differ, on the busiest one.
type use struct {
	taken   float64 // share of workers that are busy
	demand  float64 // share of workers needed to serve all requests; above 1 under overload
	hold    float64 // nanoseconds for which a request holds a worker
	samples float64 // number of requests behind these figures, discounted if there are many instances
}

// readingOf measures a run. If faulty is set, the instances of a service may differ in speed.
func readingOf(r *model.Record, faulty bool) *reading {
	g := &reading{Record: r, total: model.Sum(r.Periods[min(r.First, len(r.Periods)-1):])}
	for s := range r.System.Services {
		g.use = append(g.use, g.useOf(s, faulty))
	}
	return g
}

func (g *reading) seconds() float64 { return g.total.To.Sub(g.total.From).Seconds() }

// rate returns the number of operations that users started per second.
func (g *reading) rate() float64 { return float64(g.total.Users.Asked) / g.seconds() }

func (g *reading) useOf(s int, faulty bool) use {
	service, c := &g.System.Services[s], &g.total.Services[s]
	// Calls that wait at their caller for a free worker have not arrived yet.
	waiting, each := 0, false
	for e, edge := range g.Edges {
		if edge.To == s {
			waiting, each = waiting+unsent(&g.total.Edges[e]), each || edge.Call.Each
		}
	}
	measure := func(l model.Load, capacity, samples float64) use {
		held := max(l.Busy, l.Reserved)
		if held == 0 || capacity == 0 {
			return use{}
		}
		u := use{taken: held / capacity, hold: held / float64(max(l.Started, 1)), samples: samples}
		if u.taken > 0.95 {
			l.Arrived += max(0, waiting)
		}
		u.demand = min(1000, float64(u.taken*float64(l.Arrived))/float64(max(l.Started, 1)))
		return u
	}
	var all model.Load
	var busiest use
	used := 0
	for _, l := range g.Loads[s] {
		all = model.Load{Arrived: all.Arrived + l.Arrived, Started: all.Started + l.Started, Busy: all.Busy + l.Busy, Reserved: all.Reserved + l.Reserved}
		used += min(l.Started, 1)
		if u := measure(l, float64(max(service.Workers, 1))*float64(g.seconds()*1e9), float64(2*l.Started)); u.demand > busiest.demand {
			busiest = u
		}
	}
	fixedShares := service.Balancer == model.Random || service.Balancer == model.RoundRobin || service.Balancer == "" && all.Reserved == 0 || each
	if len(g.Loads[s]) > 1 && (service.Sharded() || faulty && fixedShares) {
		return busiest
	}
	return measure(all, c.Capacity, float64(all.Started)/max(1, float64(used)/25))
}

// unsent returns the net increase, over the period that c covers, in the number of calls still waiting at the caller
// for their first attempt.
func unsent(c *model.EdgeCounts) int {
	return c.Calls - (c.Attempts - c.Retries - c.Hedges) - c.Ended[model.BreakerOpen] - c.Ended[model.Bulkhead]
}

// busiest returns the service with the highest demand.
func (g *reading) busiest() (service int, demand float64) {
	for s, u := range g.use {
		if u.demand > demand {
			service, demand = s, u.demand
		}
	}
	return service, demand
}

// tightest returns the highest demand on any service's workers or on its rate limit, as a share of what is available.
func (g *reading) tightest() float64 {
	_, demand := g.busiest()
	for s, service := range g.System.Services {
		if c := &g.total.Services[s]; service.RateLimit != nil && c.InService > 0 {
			demand = max(demand, float64(c.Arrived)/(service.RateLimit.Rate*c.InService/1e9))
		}
	}
	return demand
}

// loss counts the calls on an edge that fail for lack of capacity. Calls rejected by an open breaker count as late,
// because timeouts are what opens the breaker.
type loss struct{ shed, late, bulkhead, of int }

func lossOf(c *model.EdgeCounts) loss {
	refused := max(0, c.Ended[model.BreakerOpen]-c.Tried[model.BreakerOpen])
	return loss{c.Tried[model.Full] + c.Tried[model.Shed], c.Tried[model.TimedOut] + max(c.Tried[model.Late], c.Ended[model.Late]) + refused,
		c.Ended[model.Bulkhead], c.Tried.All() + c.Ended[model.Bulkhead] + refused}
}

func (l loss) all() int { return l.shed + l.late + l.bulkhead }

// timeouts returns, by edge, the share of the attempts that timed out.
func (g *reading) timeouts() []float64 {
	shares := make([]float64, len(g.Edges))
	for e := range shares {
		l := lossOf(&g.total.Edges[e])
		shares[e] = float64(l.late) / float64(max(l.of, 1))
	}
	return shares
}

// excess returns the number of calls lost on an edge and the number tolerated. If some calls time out even without
// load, the tolerance rises by several times that timeout rate.
func (g *reading) excess(e int, idle []float64) (lost, allowed float64) {
	l, share := lossOf(&g.total.Edges[e]), tolerated
	if idle != nil && idle[e] == 1 { // timeouts do not count
		l.late = 0
	} else if idle != nil {
		share += float64(5 * idle[e])
	}
	return float64(l.all()), float64(share * float64(l.of))
}

// limit returns how the system is saturated, and the bottleneck service. The limit is empty if the system is not
// saturated, and the service is -1 if no service is the cause.
func (g *reading) limit(idle []float64) (findings.Limit, int) {
	if s, demand := g.busiest(); demand >= fullyUsed {
		if c := &g.total.Services[s]; c.Ended[model.Full]+c.Ended[model.Shed]+c.Ended[model.Late] > c.Arrived/100 {
			return findings.Sheds, g.behind(s)
		}
		return findings.QueueGrows, g.behind(s)
	}
	// Errors propagate upstream with their root cause, so the edge to blame is the one furthest downstream.
	worst := -1
	for e := range g.Edges {
		if lost, allowed := g.excess(e, idle); lost > allowed && lost >= 5 && (worst < 0 || slices.Contains(g.below(g.Edges[worst].To), g.Edges[e].To)) {
			worst = e
		}
	}
	if s, share := g.expired(); worst < 0 && share > tolerated {
		return findings.Sheds, g.behind(s)
	}
	if worst < 0 {
		if users := &g.total.Users; significant(float64(users.Asked-users.Ended.All()), users.Asked) {
			return findings.QueueGrows, -1 // at a network link, for example
		}
		return "", -1
	}
	switch l, to := lossOf(&g.total.Edges[worst]), g.Edges[worst].To; {
	case l.bulkhead >= l.shed && (l.bulkhead >= l.late || idle != nil && idle[worst] == 1):
		return findings.BulkheadFull, g.behind(to)
	case l.shed >= l.late || idle != nil && idle[worst] == 1:
		refused := func(s int) float64 {
			return float64(g.total.Services[s].Ended[model.Full] + g.total.Services[s].Ended[model.Shed])
		}
		s := g.most(to, refused)
		if float64(2*g.total.Services[s].Limited) > refused(s) {
			return findings.RateLimited, s
		}
		return findings.Sheds, g.behind(s)
	default:
		if slices.ContainsFunc(g.Edges, func(e model.Edge) bool { return e.Call.Propagate }) && g.total.Edges[worst].Ended[model.Late] > 0 {
			to = g.entryOf(to) // the time may have been spent upstream
		}
		s := g.most(to, g.wait)
		if g.use[s].taken < 0.2 {
			return findings.TimesOut, -1
		}
		return findings.TimesOut, g.behind(s)
	}
}

// entryOf returns the first service that users call and that is s or depends on s. It returns the service of the first
// entry if there is none.
func (g *reading) entryOf(s int) int {
	for _, e := range g.Edges {
		if e.From == model.TheUsers && (e.To == s || slices.Contains(g.below(e.To), s)) {
			return e.To
		}
	}
	return g.Edges[0].To
}

// expired returns the service that drops the largest share of its requests because their deadline passed in its queue.
func (g *reading) expired() (service int, share float64) {
	for s, c := range g.total.Services {
		if own := float64(c.Ended[model.Late]) / float64(max(c.Arrived, 500)); own > share {
			service, share = s, own
		}
	}
	return service, share
}

// significant reports whether a backlog has grown by more than chance explains, given the number of arrivals.
func significant(growth float64, arrivals int) bool {
	return growth > float64(arrivals)/25+float64(3*math.Sqrt(float64(arrivals)))
}

// wait is the mean time in nanoseconds for which a request waits for a worker of a service.
func (g *reading) wait(s int) float64 {
	return g.total.Services[s].Queued / float64(max(g.total.Services[s].Arrived, 1))
}

// below returns a service's downstream dependencies: the services that it waits for, directly or indirectly.
func (g *reading) below(s int) (list []int) {
	for next := []int{s}; len(next) > 0; next = next[1:] {
		for _, e := range g.Edges {
			if e.From == next[0] && !e.Call.NoWait && e.To != s && !slices.Contains(list, e.To) {
				list, next = append(list, e.To), append(next, e.To)
			}
		}
	}
	return list
}

// most returns the service with the largest value among s and its downstream dependencies.
func (g *reading) most(s int, value func(int) float64) int {
	best := s
	for _, other := range g.below(s) {
		if value(other) > value(best) {
			best = other
		}
	}
	return best
}

// behind returns the bottleneck behind a saturated service: a consumer of its messages, or a nearly saturated
// dependency that ties up its workers.
func (g *reading) behind(s int) int {
	for seen := []int{s}; ; seen = append(seen, s) {
		next, service := -1, &g.System.Services[s]
		consider := func(other int) {
			if !slices.Contains(seen, other) && (next < 0 || g.use[other].demand > g.use[next].demand) {
				next = other
			}
		}
		for _, e := range g.Edges {
			if e.From == s && service.Messages != nil && g.use[s].demand < fullyUsed {
				consider(e.To)
			}
		}
		c := &g.total.Services[s]
		for _, other := range g.below(s) {
			held := float64(g.use[s].hold * float64(c.Served))
			if waits := held > 1.1*c.Working; waits && (g.use[other].taken >= 0.85 || g.total.Services[other].Queued > held/2) {
				consider(other)
			}
		}
		if next < 0 {
			return s
		}
		s = next
	}
}

// describe fills in c.Hold and c.Waits, which say how long a request holds a worker at the bottleneck and why. g must
// have been measured near the capacity limit.
func (g *reading) describe(c *findings.Capacity) {
	counts, reserved := &g.total.Services[c.Service], 0.0
	for _, l := range g.Loads[c.Service] {
		reserved += l.Reserved
	}
	c.Hold, c.Waits = time.Duration(g.use[c.Service].hold), max(counts.Busy, reserved) > 2*counts.Working
}
