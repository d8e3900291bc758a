package findings

import (
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/services/model"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// gauge computes the metrics of one service in a run.
type gauge struct {
	*run
	service int
	all     *counts
}

func (r *run) ofService(s int) []result.Measure {
	g := gauge{r, s, &r.total.Services[s]}
	list := []result.Measure{
		r.perSecond("arrivals", func(p *period) int { return p.Services[s].Arrived }).As(measure.KindAmount),
		r.perSecond(ThroughputName, func(p *period) int { return p.Services[s].Ended.Good() }).As(measure.KindThroughput),
		r.ratio("utilisation", "of workers", g.all.Arrived, func(p *period) (float64, float64) {
			return p.Services[s].Busy / 1e9, p.Services[s].Capacity / 1e9
		}).As(measure.KindUtilization),
		g.overTime("queue length", "requests", func(c *counts) float64 { return c.Queued }),
		declare.Count("longest queue", "requests", g.all.Longest),
		g.perRequest("waiting", func(c *counts) float64 { return c.Waited }),
		g.perRequest("working", func(c *counts) float64 { return c.Worked }),
		g.perRequest("waiting for others", func(c *counts) float64 { return c.Called }),
		g.tailLatency(),
		g.part("errors", "of requests", func(c *counts) (int, int) { return errorsOf(&c.Ended), c.Ended.All() }),
	}
	for o := services.Failed; o <= services.CallFailed; o++ {
		if g.canEnd(o) {
			list = append(list, g.part("errors, "+o.String(), "of requests", func(c *counts) (int, int) { return c.Ended[o], c.Ended.All() }))
		}
	}
	list = append(list, g.part("work in vain", "of answers", func(c *counts) (int, int) { return c.Vain, max(c.Vain, c.Ended.Good()) }))
	list = append(list, r.share("failed attempts", "of attempts", func(p *period) (int, int) {
		tried := along(p, r.in[s]).Tried
		return errorsOf(&tried), tried.All()
	}))
	return append(list, g.ofKind()...)
}

// canEnd reports whether the configuration allows a request to this service to end with outcome o.
func (g gauge) canEnd(o services.Outcome) bool {
	s := &g.System.Services[g.service]
	switch o {
	case services.Failed:
		return errorRate(s) > 0 || g.System.ErrorFaults
	case services.Full:
		return s.Queue.Limit != nil || s.Messages != nil && s.Messages.Limit > 0
	case services.Shed:
		return s.Queue.Order == services.CoDel || s.RateLimit != nil
	case services.Late:
		return slices.ContainsFunc(g.Edges, func(e services.Edge) bool { return e.Call.Propagate })
	case services.PreEmpted:
		return s.PreEmpt
	case services.CallFailed:
		return len(g.out[g.service]) > 0
	}
	return o == services.Crashed
}

// errorRate returns the highest share of errors that any endpoint of a service is configured to return.
func errorRate(s *services.Service) (most float64) {
	for _, e := range s.AllEndpoints() {
		most = max(most, e.Errors)
	}
	return most
}

// ofKind returns the metrics that only some services have.
func (g gauge) ofKind() (list []result.Measure) {
	s := &g.System.Services[g.service]
	if s.Scale != nil || s.Health != nil {
		list = append(list, g.overTime("instances", "instances", func(c *counts) float64 { return c.InService }))
	}
	if s.Scale != nil {
		list = append(list, declare.Count("scaling changes", "changes", g.all.Resized))
	}
	if s.Outliers != nil {
		list = append(list, declare.Count("outlier ejections", "ejections", g.all.Outliers), declare.Count("ejections prevented", "ejections", g.all.Spared))
	}
	if s.RateLimit != nil {
		list = append(list, g.part("rate limited", "of requests", func(c *counts) (int, int) { return c.Limited, c.Ended.All() + c.Canceled }))
	}
	if slices.ContainsFunc(g.Edges, func(e services.Edge) bool { return e.Call.Cancel }) {
		list = append(list, g.part("canceled", "of requests", func(c *counts) (int, int) { return c.Canceled, c.Ended.All() + c.Canceled }))
	}
	if s.Cache != nil {
		list = append(list, g.part("hit ratio", "of reads", func(c *counts) (int, int) { return c.Hits, c.Hits + c.Misses + c.Joined }))
	}
	if s.Messages != nil {
		list = append(list, g.overTime("backlog", "messages", func(c *counts) float64 { return c.Backlog }),
			declare.Count("deepest backlog", "messages", g.all.Deepest),
			g.messageAge(), quantileOf("message age, 99th percentile", &g.Ages[g.service], 0.99),
			declare.Count("redeliveries", "messages", along(&g.total, g.out[g.service]).Retries),
			declare.Count("dead letters", "messages", g.all.Dead), declare.Count("messages dropped", "messages", g.all.Dropped))
	}
	if s.Effects != "" {
		list = append(list, declare.Count("repeated effects", "effects", g.all.Repeated))
	}
	if s.Job != nil {
		list = append(list, declare.Count("steps undone", "steps", g.all.Undone), declare.Count("restarts", "restarts", g.all.Restarts))
	}
	return list
}

func (g gauge) part(name, unit string, of func(*counts) (part, whole int)) result.Measure {
	return g.share(name, unit, func(p *period) (int, int) { return of(&p.Services[g.service]) }).As(measure.KindShare)
}

func (g gauge) overTime(name, unit string, integral func(*counts) float64) result.Measure {
	return g.ratio(name, unit, g.all.Arrived, func(p *period) (float64, float64) {
		return integral(&p.Services[g.service]) / 1e9, length(p).Seconds()
	}).As(measure.KindAmount)
}

func (g gauge) perRequest(name string, sum func(*counts) float64) result.Measure {
	if stuck := g.unfinished(); sum(&stuck.Counts) > 0 {
		total := sum(g.all) + sum(&stuck.Counts)
		m := declare.Share(name, "ms", total/1e6, float64(g.all.Served+stuck.Served)).As(measure.KindLatency)
		m.Above = true
		return m
	}
	return g.ratio(name, "ms", g.all.Served, func(p *period) (float64, float64) {
		return sum(&p.Services[g.service]) / 1e6, float64(p.Services[g.service].Served)
	}).As(measure.KindLatency)
}

// unfinished returns the requests that are stuck at the service at the end. A record that was built by hand has none.
func (g gauge) unfinished() services.Unfinished {
	if g.Unfinished == nil {
		return services.Unfinished{}
	}
	return g.Unfinished[g.service]
}

// tailLatency returns the 99th percentile of the time that requests spend in the service, including those that are stuck.
func (g gauge) tailLatency() result.Measure {
	w := &waits{least: forever}
	w.Merge(&g.Stays[g.service])
	for _, stay := range g.unfinished().Stays {
		w.Add(stay.Length())
		w.least = min(w.least, stay.Length())
		w.unanswered++
	}
	m := w.percentile(meter.TailName, 0.99)
	if g.unfinished().Paused {
		m.Note = g.System.Services[g.service].Name + " is paused at the end, so its own times leave out the requests sent to it since; see the clients' latency"
	}
	return m
}

func (g gauge) messageAge() result.Measure {
	m := meanOf("message age", &g.Ages[g.service])
	if g.unfinished().Messages {
		m.Note = g.System.Services[g.service].Name + " ends with a backlog, which its message age leaves out"
	}
	return m
}
