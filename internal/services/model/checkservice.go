package services

import (
	"fmt"
	"slices"
	"strconv"
)

// whole checks a service with all of its parts.
func (c checker) whole(s *Service) {
	c.count("instances", s.Instances, 0, MaxInstances)
	c.count("workers", s.Workers, 0, MaxCount)
	c.refuse(!c.distribution("own", s.Own), "own", "an infinite request rate", "a time between requests of more than 0s")
	checkWord(c, "effects", s.Effects, EffectsCounted, EffectsOnce)
	c.within("queue").queue(&s.Queue)
	c.within("rate-limit").rateLimit(s.RateLimit)
	c.balancer(s)
	c.ejection(s)
	if s.Health != nil {
		c.within("health").health(s.Health)
	}
	if s.Scale != nil {
		c.scale(s)
	}
	c.kind(s)
	c.endpoints(s)
}

func (c checker) queue(q *Queue) {
	if q.Limit != nil {
		c.count("limit", *q.Limit, 0, MaxCount)
	}
	checkWord(c, "order", q.Order, FIFO, LIFO, AdaptiveLIFO, ByDeadline, CoDel)
	c.time("target", q.Target)
	c.time("interval", q.Interval)
	if q.Order != CoDel && q.Order != AdaptiveLIFO {
		const want = "this key only with order codel or adaptive-lifo"
		c.refuse(q.Target != 0, "target", "a target that this queue order does not use", want)
		c.refuse(q.Interval != 0, "interval", "an interval that this queue order does not use", want)
	}
}

func (c checker) balancer(s *Service) {
	checkWord(c, "balancer", s.Balancer, RoundRobin, Random, LeastLoaded, TwoChoices, Hash, Free)
	c.time("reports", s.Reports)
	c.refuse(s.Reports != 0 && s.Balancer != LeastLoaded && s.Balancer != TwoChoices, "reports", "reports that no balancer reads",
		"reports only with balancer least-loaded or two-choices")
	if !s.ownsKeys() {
		return
	}
	what, why := "effects: once", ": a duplicate must reach the instance that has its token"
	if s.Store {
		what, why = "a store", ": each key is on one instance"
	}
	what = " with " + what + " on several instances"
	c.refuse(s.Balancer != "" && s.Balancer != Hash, "balancer", string(s.Balancer)+what, "hash"+why)
	c.refuse(s.Health != nil, "health", "health checks"+what, "none"+why)
	c.refuse(s.Outliers != nil, "outliers", "outlier detection"+what, "none"+why)
	c.refuse(s.Scale != nil, "scale", "a scaling group"+what, "none"+why)
}

func (c checker) health(h *Health) {
	c.time("every", h.Every)
	c.count("out", h.Out, 0, MaxCount)
	c.count("in", h.In, 0, MaxCount)
	c.time("waiting", h.Waiting)
}

func (c checker) scale(s *Service) {
	g, in := s.Scale, c.within("scale")
	in.count("min", g.Min, 0, MaxInstances)
	in.count("max", g.Max, 1, MaxInstances)
	switch {
	case g.Max < 1:
	case g.Min > g.Max:
		in.bad("min", strconv.Itoa(g.Min), fmt.Sprint("at most max, ", g.Max))
	case s.Instances != 0 && (s.Instances < g.Min || s.Instances > g.Max):
		c.bad("instances", strconv.Itoa(s.Instances), fmt.Sprint(max(g.Min, 1), " to ", g.Max, ", the range set by scale"))
	}
	checkWord(in, "metric", g.Metric, Utilisation, CPU, Backlog)
	if g.Metric == "" || g.Metric == Utilisation || g.Metric == CPU {
		in.refuse(!(g.Target >= 0 && g.Target < 1), "target", fmt.Sprint(g.Target), "a utilization below 1, such as 0.6")
	} else {
		in.refuse(!(g.Target >= 0 && g.Target <= MaxCount), "target", fmt.Sprint(g.Target), "a number of requests, such as 10")
	}
	in.time("every", g.Every)
	in.time("warm-up", g.WarmUp)
	in.time("cool-down", g.CoolDown)
	in.stability(g)
}

// kind checks that a service has at most one kind, and checks that kind's settings.
func (c checker) kind(s *Service) {
	first := ""
	is := func(key string, there bool) bool {
		if there {
			c.refuse(first != "", key, key+" together with "+first, "only one of them: make two services, and have one call the other")
			first = key
		}
		return there
	}
	if is("cache", s.Cache != nil) {
		c.time("cache.ttl", s.Cache.TTL)
		c.count("cache.size", s.Cache.Size, 0, MaxCount)
		c.refuse(len(s.Calls)+len(s.Endpoints) == 0, "calls", "nothing", "the service to call on a cache miss, such as [db]")
	}
	if is("messages", s.Messages != nil) {
		c.within("messages").messages(s.Messages)
		c.refuse(s.Effects == EffectsOnce, "effects", "once on a message queue", "once on the consumer instead: a queue treats a resent message as a new one")
		c.refuse(len(s.Calls)+len(s.Endpoints) == 0, "calls", "nothing", "the service that receives the messages, such as [worker]")
	}
	if is("job", s.Job != nil) {
		c.within("job").job(s.Job)
		c.refuse(s.Job.Steps > MaxInstances && len(s.Calls) > 0 && !(waitsOn(s, Reads) && waitsOn(s, Writes)), "job.steps", "too many steps that take no time",
			fmt.Sprint("at most ", MaxInstances, ", or calls that reads and writes wait for"))
		c.refuse(len(s.Calls)+len(s.Endpoints) == 0, "calls", "nothing", "the service that the job calls in each step, such as [worker]")
	}
	is("store", s.Store)
	if is("replica", s.Replica != nil) {
		of := c.named("replica.of", s.Replica.Of)
		c.refuse(of != nil && !of.Store, "replica.of", quotedName(s.Replica.Of)+", which is not a store", "a service with store: true")
		c.distribution("replica.lag", s.Replica.Lag)
	}
}

func (c checker) messages(m *Messages) {
	c.time("visibility", m.Visibility)
	c.count("deliveries", m.Deliveries, 0, MaxCount)
	c.count("limit", m.Limit, 0, MaxCount)
	c.refuse(m.AtMostOnce && m.Deliveries > 1, "deliveries", "several deliveries with at-most-once delivery", "deliveries only with delivery at-least-once")
}

// waitsOn reports whether a request may have to wait for a call.
func waitsOn(s *Service, access Access) bool {
	return slices.ContainsFunc(s.Calls, func(step Step) bool {
		return slices.ContainsFunc(step.Calls, func(k Call) bool { return !k.NoWait && likelihood(&k, access) > 0 })
	})
}

func (c checker) job(j *Job) {
	c.count("steps", j.Steps, 1, MaxCount)
	c.count("every", j.Every, 0, MaxCount)
	c.time("restart", j.Restart)
	if j.Checkpoint != nil {
		c.within("checkpoint").call(j.Checkpoint)
	}
}
