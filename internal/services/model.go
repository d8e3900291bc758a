package services

import (
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
)

// model converts a service from its YAML form to a model.Service.

func (s *service) model(name string) model.Service {
	q := s.Queue
	m := model.Service{
		Name: name, Instances: s.Instances, Workers: s.Workers, Time: distributionOf(s.Time), Split: s.Split, Errors: float64(s.Errors),
		Async: s.Async != nil && *s.Async, Silent: s.Silent, PreEmpt: s.PreEmpt, Own: distributionOf(s.Own),
		Queue:    model.Queue{Limit: q.Limit, Order: q.Order, Target: time.Duration(q.Target), Interval: time.Duration(q.Interval)},
		Balancer: s.Balancer, Reports: time.Duration(s.Reports), Effects: s.Effects, Store: s.Store,
		Interruptible: s.Interruptible, RateLimit: limitOf(s.RateLimit), Panic: (*float64)(s.Panic),
	}
	m.Calls = stepsOf(s.Calls)
	for i, e := range s.Endpoints.list {
		m.Endpoints = append(m.Endpoints, model.Endpoint{Name: s.Endpoints.names[i], Time: distributionOf(e.Time), Errors: float64(e.Errors), Calls: stepsOf(e.Calls)})
	}
	if h := s.Health; h != nil {
		m.Health = &model.Health{Every: time.Duration(h.Every), Out: h.Out, In: h.In, Waiting: time.Duration(h.Waiting)}
	}
	if g := s.Scale; g != nil {
		m.Scale = &model.Scale{Min: g.Min, Max: g.Max, Metric: g.Metric, Target: g.Target, Every: time.Duration(g.Every),
			WarmUp: time.Duration(g.WarmUp), CoolDown: time.Duration(g.CoolDown),
			Policy: g.Policy, Tolerance: (*float64)(g.Tolerance), Window: (*time.Duration)(g.Window)}
		if g.Metric == "utilization" {
			m.Scale.Metric = model.Utilisation
		}
	}
	if o := s.Outliers; o != nil {
		m.Outliers = &model.Outliers{Consecutive: o.Consecutive, Every: time.Duration(o.Every), Base: time.Duration(o.Base), Max: time.Duration(o.Max),
			MaxEjected: (*float64)(o.MaxEjected), AlwaysOne: o.AlwaysOne, IgnoreHealth: o.IgnoreHealth, Volume: o.Volume, Hosts: o.Hosts, Deviations: o.Deviations}
	}
	s.kind(&m)
	return m
}

func (s *service) kind(m *model.Service) {
	if c := s.Cache; c != nil {
		m.Cache = &model.Cache{TTL: time.Duration(c.TTL), Size: c.Size, SingleFlight: c.SingleFlight, Invalidate: c.Invalidate,
			Blocking: s.Async != nil && !*s.Async}
	}
	if q := s.Messages; q != nil {
		m.Messages = &model.Messages{AtMostOnce: q.Delivery == "at-most-once", Visibility: time.Duration(q.Visibility), Deliveries: q.Deliveries, Limit: q.Limit}
	}
	if j := s.Job; j != nil {
		m.Job = &model.Job{Steps: j.Steps, Every: j.Every, Restart: time.Duration(j.Restart)}
		if j.Checkpoint != nil {
			m.Job.Checkpoint = new(j.Checkpoint.model())
		}
	}
	if r := s.Replica; r != nil {
		m.Replica = &model.Replica{Of: r.Of, Lag: distributionOf(r.Lag)}
	}
}

func stepsOf(calls []step) (steps []model.Step) {
	for i := range calls {
		steps = append(steps, calls[i].model())
	}
	return steps
}

func (s *step) model() (m model.Step) {
	calls := []shortCall{s.shortCall}
	if s.AtOnce != nil {
		calls = s.AtOnce
	} else if s.OneOf != nil {
		calls, m.OneOf = s.OneOf, true
	}
	for i := range calls {
		m.Calls = append(m.Calls, calls[i].model())
	}
	return m
}

func (c *shortCall) model() model.Call {
	m := model.Call{
		To: c.To, Endpoint: c.Endpoint, Chance: (*float64)(c.Probability), On: c.On, NoWait: c.Wait != nil && !*c.Wait, Urgent: c.Urgent,
		Times: c.Times.fixed, Count: c.Times.sampled, Parallel: c.Parallel, Each: c.Each, Need: c.Need, Merge: time.Duration(c.Merge),
		Timeout: time.Duration(c.Timeout), Deadline: time.Duration(c.Deadline), Propagate: c.Propagate,
		Retry: c.Retry.Retrier(), Budget: c.Retry.Bucket(), Hedge: time.Duration(c.Hedge), Limit: c.Limit, Fallback: c.Fallback, Cancel: c.Cancel,
	}
	if r := c.Retry; r != nil {
		m.RetryLimit, m.Avoid, m.Reselect = limitOf(r.RateLimit), r.Avoid, r.Reselect
	}
	if b := c.Breaker; b != nil {
		m.Breaker = &model.Breaker{Window: b.Window, Failures: b.Failures, Open: time.Duration(b.Open), Probes: b.Probes}
	}
	return m
}

// usersOf converts a scenario's clients section to a model.Users, leaving the workloads unset.
func usersOf(c *scenario.Clients) (u model.Users) {
	if c == nil {
		return u
	}
	call := shortCall{To: c.To, Endpoint: c.Endpoint, Timeout: span(c.Timeout), Deadline: span(c.Deadline), Propagate: c.Propagate, Retry: c.Retry, Hedge: span(c.Hedge), Cancel: c.Cancel}
	u.Call = call.model()
	for _, e := range c.Entries {
		u.Entries = append(u.Entries, model.Entry(e))
	}
	for _, s := range c.Surges {
		u.Surges = append(u.Surges, model.Surge{At: time.Duration(s.At), For: time.Duration(s.For), Factor: s.Factor})
	}
	return u
}

func distributionOf(l *document.Law) model.Law {
	if l == nil {
		return nil
	}
	return l.Dist
}

func limitOf(l *scenario.RateLimit) *model.RateLimit {
	if l == nil {
		return nil
	}
	return &model.RateLimit{Rate: float64(l.Rate), Burst: l.Burst}
}
