package findings

import (
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	services "lightcone/internal/services/model"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// Measures returns the users' metrics after the warm-up, the recovery metrics if there was a fault or a surge, and then
// each service's metrics, named like "NAME: utilisation". Confidence intervals are 95%.
func (a Analysis) Measures() []result.Measure {
	return a.c.measures(len(a.c.faults)+len(a.c.System.Users.Surges) > 0)
}

// MeasuresUnderFaults is like Measures for a run in which faults were possible. It includes the recovery metrics for
// every seed, with no value if no fault occurred.
func (a Analysis) MeasuresUnderFaults() []result.Measure { return a.c.measures(true) }

func (c *analysis) measures(faults bool) []result.Measure {
	r := c.run
	list := r.ofUsers()
	if faults {
		list = append(list, c.ofRecovery()...)
	}
	list = append(list, declare.Plain(WorstMomentName, "s", float64(c.worst().From)/1e9, 1))
	causes, hung := c.causes(), c.hungCalls()
	for s := range r.System.Services {
		own := append(r.ofService(s), c.blameMetrics(s, causes, hung)...)
		if faults {
			own = append(own, c.ofEnding(s)...)
		}
		for _, m := range own {
			m.Name = r.System.Services[s].Name + ": " + m.Name
			list = append(list, m)
		}
	}
	for i := 0; len(r.Entries) > 1 && i < len(r.Entries); i++ {
		list = append(list, r.ofEntry(i)...)
	}
	return list
}

const entryPrefix = "entry "

// OfEntry reports whether a metric belongs to one of several entry points.
func OfEntry(metric string) bool { return strings.HasPrefix(metric, entryPrefix) }

// ofEntry returns the users' metrics for one of several entry points, named like "entry web GET /cart: availability".
func (r *run) ofEntry(i int) []result.Measure {
	e := &r.Entries[i]
	users, waiting := &e.UserCounts, &e.Waiting
	if r.Followed != nil {
		users, waiting = &r.Followed[i].UserCounts, &r.Followed[i].Waiting
	}
	w := waitsOfUsers(r.Record, users, waiting, e.Overdue)
	prefix := entryPrefix + r.System.AllEntries()[i].String() + ": "
	return []result.Measure{
		declare.Count(prefix+meter.AskedName, "operations", e.Ended.All()+e.Waiting.N),
		declare.Share(prefix+meter.AvailabilityName, "of operations", float64(users.Ended.Good()), float64(users.Ended.All()+w.overdue)),
		w.percentile(prefix+meter.MedianName, 0.5), w.percentile(prefix+meter.P95Name, 0.95), w.percentile(prefix+meter.TailName, 0.99),
	}
}

// blameMetrics returns the metrics that show how much service s is to blame, such as the number of failures that it
// caused.
func (c *analysis) blameMetrics(s int, causes []int, hung []hungCalls) []result.Measure {
	calls := 0
	for _, h := range hung {
		if c.Edges[h.edge].To == s {
			calls += h.n
		}
	}
	list := []result.Measure{declare.Count("failures caused", "operations", causes[s]), declare.Count("hung calls", "calls", calls)}
	if slices.ContainsFunc(c.in[s], func(e int) bool { return c.Edges[e].Call.Breaker != nil }) {
		stuck := slices.DeleteFunc(c.stuckBreakers(), func(e int) bool { return c.Edges[e].To != s })
		list = append(list, declare.Count("breakers stuck half-open", "breakers", len(stuck)))
	}
	if c.System.Services[s].Health != nil {
		list = append(list, declare.Count("ejections without a fault", "ejections", c.total.Services[s].Ejected))
	}
	return list
}

// ofEnding returns service s's metrics for the end of the run, such as its arrival and service rates. They explain why
// a system has not recovered.
func (c *analysis) ofEnding(s int) []result.Measure {
	p := c.finalWindow()
	return []result.Measure{
		declare.Plain("final arrivals", "1/s", rate(p.Services[s].Arrived, p), 1),
		declare.Plain("final service rate", "1/s", rate(p.Services[s].Served, p), 1),
		declare.Plain("final load amplification", "attempts per call", c.amplified(p)[s], 1),
		declare.Plain("final backlog", "requests", pile(&c.moments[len(c.moments)-1], s), 1),
	}
}

func (r *run) ofUsers() []result.Measure {
	const unit = "of operations"
	users := &r.total.Users
	good := &r.users.Good
	list := []result.Measure{
		declare.Count(meter.AskedName, "operations", users.Ended.All()+r.Waiting.N),
		declare.Count(meter.OKName, "operations", users.Ended.Good()),
		declare.Count(meter.FailedName, "operations", errorsOf(&users.Ended)),
		declare.Count(meter.UnderWayName, "operations", r.Waiting.N),
		r.share(meter.AvailabilityName, unit, func(p *period) (int, int) { return r.outcomes(p).Ended.Good(), r.due(p) }),
		r.share(meter.ErrorRateName, unit, func(p *period) (int, int) { return r.due(p) - r.outcomes(p).Ended.Good(), r.due(p) }),
		r.perSecond(ThroughputName, func(p *period) int { return p.Users.Ended.Good() }).As(measure.KindThroughput),
		r.meanLatency(), r.latency(meter.MedianName, 0.5), r.latency(meter.P95Name, 0.95), r.latency(meter.TailName, 0.99),
		r.latency(meter.P999Name, 0.999), r.latency(meter.MaximumName, 1),
		meanOf(meter.OKMeanName, good),
		quantileOf(meter.OKMedianName, good, 0.5), quantileOf(meter.OKP95Name, good, 0.95),
		quantileOf(meter.OKTailName, good, 0.99), quantileOf(meter.OKP999Name, good, 0.999),
		r.share(meter.AttemptsPerName, "attempts", func(p *period) (int, int) { return along(p, r.out[services.TheUsers]).Attempts, p.Users.Asked }),
		r.share(DegradedName, unit, func(p *period) (int, int) { return r.outcomes(p).Ended[services.Degraded], r.due(p) }),
	}
	if slices.ContainsFunc(r.System.Services, func(s services.Service) bool { return s.Store }) {
		list = append(list, r.share(meter.StaleName, "of reads", func(p *period) (int, int) { return p.Users.Stale, p.Users.Reads }))
	}
	return append(list, r.ofReadsAndWrites()...)
}

// ofReadsAndWrites returns the availability and the latencies of each kind of operation, if the users issue both and the
// system treats them differently.
func (r *run) ofReadsAndWrites() []result.Measure {
	keepsData := func(s services.Service) bool { return s.Store || s.Cache != nil }
	isForOneKind := func(e services.Edge) bool { return e.Call.On != "" }
	if !slices.ContainsFunc(r.System.Services, keepsData) && !slices.ContainsFunc(r.Edges, isForOneKind) {
		return nil
	}
	reads := r.ByAccess[services.Reads]
	writes := r.ByAccess[services.Writes]
	occurs := func(kind *services.EntryCounts) bool { return kind != nil && kind.Ended.All()+kind.Waiting.N > 0 }
	if !occurs(reads) || !occurs(writes) {
		return nil
	}
	of := func(kind *services.EntryCounts, availability, unit, median, tail string) []result.Measure {
		w := waitsOfUsers(r.Record, &kind.UserCounts, &kind.Waiting, kind.Overdue)
		share := declare.Share(availability, unit, float64(kind.Ended.Good()), float64(kind.Ended.All()+w.overdue))
		return []result.Measure{share.As(measure.KindShare), w.percentile(median, 0.5), w.percentile(tail, 0.99)}
	}
	return slices.Concat(
		of(reads, meter.ReadsName, "of reads", metrics.ReadMedian, metrics.ReadTail),
		of(writes, meter.WritesName, "of writes", metrics.WriteMedian, metrics.WriteTail))
}

// due returns the number of operations that ended in a period. The last period also includes those that are overdue.
func (r *run) due(p *period) int {
	if p.To == r.end() {
		return r.outcomes(p).Ended.All() + r.waits.overdue
	}
	return p.Users.Ended.All()
}
