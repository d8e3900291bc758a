package services

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
	"lightcone/internal/sweep/runs"
	"lightcone/models/workload"
	"lightcone/sim"
)

// namesCapacity reports whether a sweep uses any metric of the load test. A load test takes far longer than a short
// run.
func namesCapacity(s *scenario.Scenario, system *model.System) bool {
	return slices.ContainsFunc(new(findings.Capacity).Measures(system), func(m result.Measure) bool {
		return runs.AnyRefersTo(s.Measure, m.Name) || s.Seeds != nil && runs.RefersTo(s.Seeds.Of, m.Name) ||
			slices.ContainsFunc(s.Expect, func(e sweepspec.Expect) bool { return runs.RefersTo(e.Measure, m.Name) }) ||
			slices.ContainsFunc(s.Plot, func(p sweepspec.PlotSpec) bool { return runs.AnyRefersTo(p.Metrics(), m.Name) })
	})
}

// capacityOf runs the load test for a run that has clients. It returns the zero Capacity if there is no reliable
// result.
func capacityOf(o *scenario.Outcome, r *model.Record) findings.Capacity {
	clients := o.Plan.Scenario.Clients
	w, err := clients.Workload.Model()
	if err != nil || scenario.Failed(o.Verdict()) {
		return findings.Capacity{}
	}
	p := peakOf(clients, w, r)
	if p.rate == 0 {
		return findings.Capacity{}
	}
	worst, overloaded := p.overloaded(r)
	overloaded = overloaded && r.Faults == 0
	b := bench{plan: o.Plan, system: *r.System, mix: w, peak: &p, faults: lastingFaults(o, r.System)}
	sizes := b.fixSizes(worst, overloaded)
	t := loadTest{run: b.run, longest: o.Result.Now.Sub(0), shortest: max(p.cycle, b.healthTime())}
	c := t.capacity(readingOf(r, r.Faults > 0), r.Faults == 0 && len(r.System.Users.Surges) == 0 && r.System.Users.Curve == nil)
	c.Peak, c.Instances = p.rate, sizes
	if len(b.faults) > 0 {
		c.Faults = findings.LastingFaults
	} else if r.Faults > 0 {
		c.Faults = findings.WithoutFaults
	}
	// Cross-check the load test against the run. If they differ by more than noise, as after a cold start, the test
	// does not describe the run.
	const noise = 1.12
	switch h, closed := c.Headroom(), w.Arrivals == nil && clients.Requests() == nil; {
	case overloaded && h > noise, closed && !overloaded && r.Faults == 0 && h < 1/noise:
		return findings.Capacity{}
	case overloaded && h >= 1:
		c.Rate = 0.99 * c.Peak
	}
	return c
}

// lastingFaults returns the slowdowns, error faults and crashes that are active throughout the last quarter of a run,
// rescheduled to time 0. It omits crashes that leave a service without instances, since such a service has no capacity to
// test.
func lastingFaults(o *scenario.Outcome, system *model.System) (lasting sim.Schedule) {
	end := o.Result.Now
	for _, f := range o.Plan.Happened() {
		switch f.Action.(type) {
		case sim.Slow, sim.FailRequests, sim.Crash:
			if f.Time <= end-end/4 {
				lasting = append(lasting, sim.At{Action: f.Action})
			}
		}
		lasting = slices.DeleteFunc(lasting, func(earlier sim.At) bool { return f.Time < end && ends(f.Action, earlier.Action) })
	}
	places, up := system.Places(), make([]bool, len(system.Services))
	for node, at := range places {
		down := slices.ContainsFunc(lasting, func(f sim.At) bool { return ends(sim.Recover{Node: sim.NodeID(node)}, f.Action) })
		up[at.Service] = up[at.Service] || at.Instance != model.Warden && !down
	}
	return slices.DeleteFunc(lasting, func(f sim.At) bool {
		crash, is := f.Action.(sim.Crash)
		return is && (int(crash.Node) >= len(places) || !up[places[crash.Node].Service])
	})
}

// ends reports whether an action ends a crash or a condition, such as a slowdown.
func ends(action, fault sim.Action) bool {
	switch a := action.(type) {
	case sim.Recover:
		crash, is := fault.(sim.Crash)
		return is && crash.Node == a.Node
	case sim.Heal:
		condition, is := fault.(sim.Condition)
		return is && (a.Name == "" || a.Name == condition.Label())
	}
	return false
}

// bench runs a scenario's services at steady request rates for a load test, using the scenario's network and disks.
type bench struct {
	plan   *scenario.Plan
	system model.System
	mix    workload.Workload
	peak   *peak
	faults sim.Schedule
}

// fixSizes disables autoscaling and returns the fixed size of each scaling group. That is the group's maximum size or,
// if the run was overloaded, its size during the worst period.
func (b *bench) fixSizes(worst *model.Period, overloaded bool) []int {
	b.system.Services = slices.Clone(b.system.Services)
	sizes := make([]int, len(b.system.Services))
	for i := range b.system.Services {
		s := &b.system.Services[i]
		if s.Scale == nil {
			continue
		}
		sizes[i] = s.Scale.Max
		if overloaded {
			sizes[i] = max(1, int(math.Round(worst.Services[i].InService/max(1, float64(worst.To-worst.From)))))
		}
		s.Instances, s.Scale = sizes[i], &model.Scale{Min: sizes[i], Max: s.Scale.Max, Every: model.MaxTime}
	}
	return sizes
}

// healthTime returns how long a load test step must last for health checks to take effect, or 0 if they can have no
// effect.
func (b *bench) healthTime() (d time.Duration) {
	for _, s := range b.system.Services {
		if h := s.Health; h != nil && (h.Waiting > 0 || len(b.faults) > 0) {
			d = max(d, time.Duration(4*(cmp.Or(h.Out, 3)+1))*cmp.Or(h.Every, time.Second))
		}
	}
	return d
}

// run runs one step of a load test.
func (b *bench) run(rate float64, length time.Duration, events uint64) (g *reading, used uint64) {
	p, err := b.plan.Scenario.Edited(b.plan.Seed, scenario.Edits{}) // a fresh network, and no random faults
	if err != nil {
		return nil, 0
	}
	system, clients := b.system, b.plan.Scenario.Clients
	system.Users.Surges = nil
	system.Users.Curve = nil
	system.Users.Asks = steadyAsks(clients, b.mix, b.peak.arrivals(rate/float64(clients.Count)), b.plan.Seed)
	system.Users.Start = 0
	m, err := model.New(system)
	if err != nil {
		return nil, 0
	}
	cfg := sim.Config{Seed: p.Seed, Until: sim.Time(length), Network: p.Config.Network, Clock: p.Config.Clock, Disk: p.Config.Disk,
		Naming: p.Config.Naming, Faults: []sim.Fault{b.faults}, Limits: sim.Limits{Events: events}}
	m.Configure(&cfg)
	w, err := sim.New(cfg)
	if err != nil {
		return nil, 0
	}
	runStats := m.Books(w, cfg.Until)
	if w.RunUntil(cfg.Until/4) != nil {
		return nil, w.View().Events()
	}
	runStats.Begin()
	w.Run()
	if w.Err() != nil {
		return nil, w.View().Events()
	}
	return readingOf(runStats.Record(), len(b.faults) > 0), w.View().Events()
}
