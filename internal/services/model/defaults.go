package services

import (
	"cmp"
	"time"
)

// HoldsWorkers reports whether a request keeps its worker while it waits for its calls.
func (s *Service) HoldsWorkers() bool { return !s.Async && (s.Cache == nil || s.Cache.Blocking) }

// Sharded reports whether the key of a request decides which instance gets it.
func (s *Service) Sharded() bool {
	return s.Balancer == Hash || s.Balancer == "" && (s.Store || s.Effects == EffectsOnce)
}

// ownsKeys reports whether the service has several instances, of which only one can serve a given key.
func (s *Service) ownsKeys() bool { return s.Most() > 1 && (s.Store || s.Effects == EffectsOnce) }

// WithDefaults returns a copy of the service in which unset fields have their defaults. It does not fill in the calls.
func (s Service) WithDefaults() Service {
	s.Instances, s.Workers, s.Async = s.atFirst(), cmp.Or(s.Workers, 1), !s.HoldsWorkers()
	s.Queue.Target, s.Queue.Interval = cmp.Or(s.Queue.Target, 5*time.Millisecond), cmp.Or(s.Queue.Interval, 100*time.Millisecond)
	if s.Sharded() {
		s.Balancer = Hash
	}
	if h := own(&s.Health); h != nil {
		h.Every, h.Out, h.In = cmp.Or(h.Every, time.Second), cmp.Or(h.Out, 3), cmp.Or(h.In, 2)
	}
	if g := own(&s.Scale); g != nil {
		g.setDefaults()
	}
	if o := own(&s.Outliers); o != nil {
		o.Consecutive, o.Every, o.Base = cmp.Or(o.Consecutive, 5), cmp.Or(o.Every, 10*time.Second), cmp.Or(o.Base, defaultEjection)
		o.Max, o.MaxEjected = cmp.Or(o.Max, max(o.Base, 300*time.Second)), cmp.Or(o.MaxEjected, new(0.1))
		o.Volume, o.Hosts, o.Deviations = cmp.Or(o.Volume, 100), cmp.Or(o.Hosts, 5), cmp.Or(o.Deviations, 1.9)
		s.Panic = cmp.Or(s.Panic, new(0.5))
	}
	own(&s.RateLimit).setDefaults()
	if q := own(&s.Messages); q != nil {
		q.Visibility = cmp.Or(q.Visibility, 30*time.Second)
		if q.AtMostOnce {
			q.Deliveries = 1
		}
	}
	if j := own(&s.Job); j != nil {
		j.Restart = cmp.Or(j.Restart, time.Second)
	}
	return s
}

const defaultEjection = 30 * time.Second

func (g *Scale) setDefaults() {
	if g.Metric == Backlog {
		g.Target = cmp.Or(g.Target, 10)
	}
	if g.Policy == Kubernetes {
		g.Metric, g.Target, g.Every = cmp.Or(g.Metric, CPU), cmp.Or(g.Target, 0.8), cmp.Or(g.Every, 15*time.Second)
		g.Tolerance, g.Window = cmp.Or(g.Tolerance, new(0.1)), cmp.Or(g.Window, new(5*time.Minute))
	}
	g.Min, g.Target, g.Every = cmp.Or(g.Min, 1), cmp.Or(g.Target, 0.6), cmp.Or(g.Every, 10*time.Second)
	g.Tolerance, g.Window = cmp.Or(g.Tolerance, new(0.0)), cmp.Or(g.Window, new(time.Duration))
}

func (l *RateLimit) setDefaults() {
	if l != nil {
		l.Burst = cmp.Or(l.Burst, max(int(l.Rate), 1))
	}
}

func (c Call) withDefaults() Call {
	own(&c.RetryLimit).setDefaults()
	c.Reselect = cmp.Or(c.Reselect, 1)
	if b := own(&c.Breaker); b != nil {
		b.Window, b.Failures, b.Open, b.Probes = cmp.Or(b.Window, 20), cmp.Or(b.Failures, 0.5), cmp.Or(b.Open, 5*time.Second), cmp.Or(b.Probes, 1)
	}
	return c
}

// own replaces a non-nil pointer with a pointer to a copy, and returns the new pointer.
func own[T any](p **T) *T {
	if *p != nil {
		*p = new(**p)
	}
	return *p
}
