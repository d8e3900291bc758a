package services

import (
	"math"
	"slices"
	"time"

	"lightcone/sim"
)

// host is what one caller's outlier detection knows about an instance.
type host struct {
	failures       int // consecutive
	attempts, good int // since the last sweep
	ejected        bool
	multiplier     int       // of Outliers.Base: rises with each ejection, and falls with each interval without one
	changed        sim.Local // when the instance was last ejected or restored
}

func (o *pool) host(id sim.NodeID) *host { return &o.hosts[id-o.to.nodes[0]] }

// refresh recomputes the instances that the balancer may choose. If too few are healthy, it panics and uses all of them.
func (o *pool) refresh() {
	o.usable = o.Members
	if o.to.Panic == nil {
		return
	}
	o.usable = slices.DeleteFunc(slices.Clone(o.Members), func(id sim.NodeID) bool { return o.AllOut || o.hosts != nil && o.host(id).ejected })
	stranded := len(o.usable) == 0 && o.held != nil // held calls cannot fail for lack of an instance
	if stranded || panics(len(o.usable), len(o.Group), *o.to.Panic) {
		o.usable = o.Group
	}
}

// overprovisioning is Envoy's default overprovisioning factor, in percent.
const overprovisioning = 140

// panics reports whether too few instances are healthy. Envoy ignores the threshold while the healthy share times the
// overprovisioning factor is at least 100% (LoadBalancerBase::recalculatePerPriorityPanic).
func panics(healthy, all int, threshold float64) bool {
	if overprovisioning*healthy >= 100*all {
		return false
	}
	return float64(healthy) < float64(threshold*float64(all))
}

// observe passes the result of an attempt to outlier detection.
func (p *instance) observe(a *attemptState, r result) {
	o := &p.pools[a.edge.pool]
	h := o.host(a.to)
	h.attempts++
	if r.outcome.Good() || r.detail == limited && int(r.blame) == o.to.index {
		h.failures, h.good = 0, h.good+1
	} else if h.failures++; h.failures == o.to.Outliers.Consecutive && !h.ejected {
		h.failures = 0
		p.eject(o, a.to)
	}
	p.awaitSweep(a.edge.pool)
}

// awaitSweep schedules the next sweep. Sweeps fall on multiples of the interval, but an idle caller skips them.
func (p *instance) awaitSweep(pool int) {
	if o := &p.pools[pool]; !o.sweeping {
		every := o.to.Outliers.Every
		o.sweeping = true
		p.env.After(every-p.now.Sub(p.started)%every, alarm{sweepDue, uint32(pool)})
	}
}

func (p *instance) eject(o *pool, id sim.NodeID) {
	if !inGroup(o.Group, id) {
		return
	}
	cfg, h, ejected := o.to.Outliers, o.host(id), 0
	for i := range o.hosts {
		if o.hosts[i].ejected {
			ejected++
		}
	}
	allowed := float64(ejected+1)/float64(len(o.Group)) <= *cfg.MaxEjected || cfg.AlwaysOne && ejected == 0
	p.recorder.outlier(o.to, id, allowed)
	if !allowed {
		return
	}
	h.ejected, h.changed = true, p.now
	if time.Duration(h.multiplier)*cfg.Base < cfg.Max+cfg.Base {
		h.multiplier++
	}
	o.refresh()
}

// restore ends an ejection, because its time is up or the instance has passed a health check.
func (p *instance) restore(o *pool, id sim.NodeID, checked bool) {
	h := o.host(id)
	h.ejected, h.changed, h.failures = false, p.now, 0
	p.recorder.restored(o.to, id, checked)
	o.refresh()
}

// onSweepDue ends the ejections that have run out, and ejects instances with a low success rate.
func (p *instance) onSweepDue(pool int) {
	o := &p.pools[pool]
	cfg := o.to.Outliers
	for _, id := range o.Group {
		if h := o.host(id); h.ejected && p.now.Sub(h.changed) >= min(time.Duration(h.multiplier)*cfg.Base, cfg.Max) {
			p.restore(o, id, false)
		}
	}
	for _, id := range o.laggards() {
		p.eject(o, id)
	}
	o.sweeping = false
	for i := range o.hosts {
		h := &o.hosts[i]
		h.attempts, h.good = 0, 0
		if !h.ejected && h.multiplier > 0 && p.now.Sub(h.changed) >= cfg.Every {
			h.multiplier--
		}
		if h.multiplier > 0 {
			p.awaitSweep(pool)
		}
	}
}

// laggards returns the instances whose success rate since the last sweep is far below that of the others.
func (o *pool) laggards() []sim.NodeID {
	cfg := o.to.Outliers
	busy := slices.DeleteFunc(slices.Clone(o.Group), func(id sim.NodeID) bool { return o.host(id).ejected || o.host(id).attempts < cfg.Volume })
	if len(busy) < cfg.Hosts {
		return nil
	}
	rate := func(id sim.NodeID) float64 { return float64(o.host(id).good) / float64(o.host(id).attempts) }
	var mean, variance float64
	for _, id := range busy {
		mean += rate(id)
	}
	mean /= float64(len(busy))
	for _, id := range busy {
		variance += float64((rate(id) - mean) * (rate(id) - mean))
	}
	threshold := mean - float64(cfg.Deviations*math.Sqrt(variance/float64(len(busy))))
	return slices.DeleteFunc(busy, func(id sim.NodeID) bool { return rate(id) >= threshold })
}

// updateHosts applies a new roster to outlier detection, which forgets the instances that have left the group.
func (p *instance) updateHosts(o *pool) {
	for i, id := range o.to.nodes {
		if !inGroup(o.Group, id) {
			o.hosts[i] = host{}
		}
	}
	for _, id := range o.Passed {
		if o.host(id).ejected && !o.to.Outliers.IgnoreHealth {
			p.restore(o, id, true)
		}
	}
}
