package services

import (
	"cmp"
	"fmt"
	"time"
)

func (c checker) rateLimit(l *RateLimit) {
	if l != nil {
		c.refuse(!(l.Rate > 0 && l.Rate <= MaxCount), "rate", fmt.Sprint(l.Rate), fmt.Sprint("more than 0/s, at most ", MaxCount, "/s"))
		c.count("burst", l.Burst, 0, MaxCount)
	}
}

// ejection checks a service's outlier detection and panic threshold.
func (c checker) ejection(s *Service) {
	if s.Panic != nil {
		c.probability("panic", *s.Panic)
		c.refuse(s.Health == nil && s.Outliers == nil, "panic", "a panic threshold that nothing can reach", "panic only with health or outliers")
	}
	o, in := s.Outliers, c.within("outliers")
	if o == nil {
		return
	}
	in.count("consecutive", o.Consecutive, 0, MaxCount)
	in.time("every", o.Every)
	in.time("base", o.Base)
	in.time("max", o.Max)
	base := cmp.Or(o.Base, defaultEjection)
	in.refuse(o.Max > 0 && o.Max < base, "max", o.Max.String(), fmt.Sprint("at least the base, ", base))
	if o.MaxEjected != nil {
		in.probability("max-ejected", *o.MaxEjected)
	}
	in.refuse(o.IgnoreHealth && s.Health == nil, "ignore-health", "ignore-health without health checks", "this key only with health")
	in.count("volume", o.Volume, 0, MaxCount)
	in.count("hosts", o.Hosts, 0, MaxCount)
	in.refuse(!(o.Deviations >= 0 && o.Deviations <= MaxCount), "deviations", fmt.Sprint(o.Deviations), "a number above 0, such as 1.9")
}

// retries checks the settings that choose and limit retries. to is nil if the callee is unknown.
func (c checker) retries(k *Call, to *Service) {
	in := c.within("retry")
	in.within("rate-limit").rateLimit(k.RetryLimit)
	in.count("reselect", k.Reselect, 0, MaxInstances)
	in.refuse(k.Reselect > 0 && !k.Avoid, "reselect", "reselect without avoid", "reselect only with avoid: true")
	in.refuse(k.Avoid && k.Each, "avoid", "avoid on a call to each instance", "no avoid with each: every call has its own instance")
	in.refuse(k.Avoid && to != nil && to.ownsKeys(), "avoid", "avoid on a call to the shards of "+quotedName(k.To), "no avoid: only one instance has the key")
}

// stability checks the settings that keep a scaling group from flapping.
func (c checker) stability(g *Scale) {
	checkWord(c, "policy", g.Policy, TargetTracking, Kubernetes)
	if t := g.Tolerance; t != nil {
		c.refuse(!(*t >= 0 && *t < 1), "tolerance", fmt.Sprint(*t), "at least 0 and below 1, such as 10%")
	}
	c.time("window", *cmp.Or(g.Window, new(time.Duration)))
	c.refuse(g.Policy == Kubernetes && g.CoolDown > 0, "cool-down", "a cool-down with policy kubernetes", "window instead: Kubernetes has no cool-down")
}
