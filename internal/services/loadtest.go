package services

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/internal/services/findings"
	model "lightcone/internal/services/model"
)

// A load test finds the capacity of a system by running it at a series of steady loads, called steps. The utilization
// in the original run gives only a first estimate, because the time that workers wait for calls, cache hit ratios,
// retries and shedding all change with the load.

const (
	eventBudget  = 20_000_000 // for a whole load test: a few seconds
	maxSteps     = 16
	wantedSample = 3000 // requests at a busy service, enough to measure its demand to about 2.5%
	wantedLosses = 300  // lost calls needed at the threshold to measure the loss rate to about 6%
	margin       = 1.08 // an estimate is confirmed by steps this factor below and above it
)

// loadTest is the state of the search for the capacity.
type loadTest struct {
	// run simulates a steady load for the given length, whose first quarter is the warm-up. The reading is nil if the
	// simulation needed more than the given number of events.
	run     func(rate float64, length time.Duration, events uint64) (g *reading, used uint64)
	longest time.Duration // length of the original run, which bounds how long caches must warm up

	shortest   time.Duration // minimum length of a step
	operations float64       // minimum operations per step
	spent      uint64        // events used so far
	idle       []float64     // by edge: timeout rate without load, or 1 to ignore timeouts; nil until timeouts are seen
	cautious   bool          // retries have caused congestion collapse, so steps are longer
	luck       float64       // the share by which the last step's arrivals exceeded their mean; all steps use the same seed
	sustained  *reading      // the last step that did not saturate the system

	clearBelow, clearAbove float64 // the highest clearly sustained load and the lowest clearly excessive load; 0 for none
}

// search looks for the highest sustainable request rate. It returns that rate and the measurements at the lowest load
// that saturated the system, which are nil if there is no reliable result. first holds the measurements of the original
// run, and steady says that they are as reliable as those of a load test step.
func (t *loadTest) search(first *reading, steady bool) (rate float64, above *reading) {
	demand := first.tightest()
	if demand == 0 || first.total.Users.Asked == 0 {
		return 0, nil
	}
	t.size(first)
	guess, low, high := first.rate()/demand, 0.0, math.Inf(1)
	for guesses, steps := 1, 0; steps < maxSteps; steps++ {
		rate, done := next(guess, low, high)
		if done {
			return rate, above
		}
		g := t.step(rate)
		if g == nil {
			break
		}
		if limit, _ := g.limit(t.idle); limit == "" {
			low, t.sustained = max(low, g.rate()), g
		} else if high, above = min(high, g.rate()), g; !t.cautious && g.collapsed() {
			t.cautious, t.operations, low, t.clearBelow = true, 4*t.operations, 0, 0 // a collapse takes a rare burst, which a short step may miss
		}
		demand := g.tightest()
		if refuted := guess <= low || guess >= high; guesses < 4 && demand > 0 && (refuted || !steady && steps == 0) {
			guess, guesses = g.rate()/demand, guesses+1
		}
	}
	return 0, nil
}

// next returns the next load to try, given an estimate of the capacity and the known bounds. If done is set, rate is
// the final result.
func next(guess, low, high float64) (rate float64, done bool) {
	const slack = 1.03
	switch inside := low < guess && guess < high; {
	case inside && guess > low*margin*slack:
		return guess / margin, false
	case inside && guess*margin*slack < high:
		return guess * margin, false
	case inside:
		return guess, true
	case low == 0:
		return high / 1.6, false
	case math.IsInf(high, 1):
		return low * 1.6, false
	}
	return math.Sqrt(low * high), high <= 1.1*low
}

// step runs the system at the given rate for long enough to evaluate it. It returns nil if the event budget runs out.
func (t *loadTest) step(rate float64) *reading {
	length := max(t.shortest, seconds(t.operations/rate))
	for {
		nominal := rate / (1 + t.luck)
		g := t.spend(nominal, length)
		if g != nil && t.idle == nil && slices.Max(g.timeouts()) > tolerated/2 {
			idle := t.spend(rate/50, max(t.shortest, seconds(3*wantedSample/(rate/50))))
			if idle == nil {
				return nil
			}
			t.idle = idle.timeouts()
		}
		if g == nil {
			return nil
		}
		t.size(g)
		t.luck = min(max(g.rate()/nominal-1, -0.2), 0.2)
		needed := max(t.shortest, time.Duration(min(float64(length)*t.shortfall(g), float64(model.MaxTime))))
		if needed < length*3/2 {
			t.noteIfClear(g)
			return g
		}
		length = needed
	}
}

// noteIfClear records that a step's load was clearly sustainable or clearly too high. It records nothing if the step's
// losses are close to the tolerance.
func (t *loadTest) noteIfClear(g *reading) {
	_, expired := g.expired()
	most, least := expired/tolerated, expired/tolerated
	for e := range g.Edges {
		lost, allowed := g.excess(e, t.idle)
		doubt := max(0, allowed-float64(tolerated*float64(lossOf(&g.total.Edges[e]).of))) * 0.4 // the timeout rate without load is only a rough estimate
		most, least = max(most, lost/max(allowed-doubt, 5)), max(least, lost/max(allowed+doubt, 5))
	}
	// A service can be fully utilized without a growing queue if its callers limit their requests, as a single-flight
	// cache does.
	if _, demand := g.busiest(); demand >= 1.03 || least > 1.12 {
		t.clearAbove = min(cmp.Or(t.clearAbove, g.rate()), g.rate())
	} else if demand < fullyUsed && most < 0.88 {
		t.clearBelow = max(t.clearBelow, g.rate())
	}
}

// confirm reports whether a capacity is a sharp limit: 20% less load is clearly sustained, and 25% more clearly is not.
// Losses that barely depend on the load give no such limit.
func (t *loadTest) confirm(capacity float64) bool {
	below := func() bool { return t.clearBelow >= 0.78*capacity }
	above := func() bool { return t.clearAbove > 0 && t.clearAbove <= 1.28*capacity }
	return (below() || t.step(0.8*capacity) != nil && below()) && (above() || t.step(1.25*capacity) != nil && above())
}

func (t *loadTest) spend(rate float64, length time.Duration) *reading {
	if t.spent >= eventBudget || length >= model.MaxTime {
		return nil
	}
	g, used := t.run(rate, length, eventBudget-t.spent)
	t.spent += used
	return g
}

// size lengthens future load test steps to match the system's time scales, as measured in g.
func (t *loadTest) size(g *reading) {
	if s, _ := g.busiest(); t.operations == 0 {
		// Rare calls need many operations to show their losses, unless each operation is a large job.
		asked, attempts := float64(g.total.Users.Asked), 1
		for _, c := range g.total.Edges {
			attempts += c.Attempts
		}
		t.operations = max(200, min(wantedSample, 100_000*asked/float64(attempts)), 4.0/3*wantedSample*asked/max(g.use[s].samples, 1))
	}
	// The fastest tenth of the operations spend almost no time in queues, so their latency reflects the network delay.
	t.shortest = max(t.shortest, min(20*g.Periods[0].Users.Good.Quantile(0.1), t.longest))
	for s, service := range g.System.Services {
		c := &g.total.Services[s]
		t.shortest = max(t.shortest, time.Duration(min(40*c.Worked/float64(max(c.Served, 1)), float64(model.MaxTime))))
		if service.Cache != nil {
			t.shortest = max(t.shortest, min(4*service.Cache.TTL, t.longest))
		}
	}
	for e, edge := range g.Edges { // a redelivery adds its load only after the visibility timeout
		if c := &g.total.Edges[e]; edge.From != model.TheUsers && g.System.Services[edge.From].Messages != nil && c.Tried[model.Failed] > c.Calls/50 {
			t.shortest = max(t.shortest, min(8*edge.Call.Timeout, 2*t.longest))
		}
	}
}

// shortfall returns how many times longer the load test step measured in g must run before its result can be trusted.
func (t *loadTest) shortfall(g *reading) float64 {
	if g.warming() && g.total.To.Sub(0) < t.longest {
		return min(4, max(1.5, float64(t.longest)/float64(g.total.To)))
	}
	times := 1.0
	for _, u := range g.use {
		if u.demand > 1.4 && u.samples >= 100 {
			return 1
		} else if u.demand > 0.75 {
			times = max(times, min(wantedSample/max(u.samples, 1), 20))
		}
	}
	wanted := float64(wantedLosses)
	if _, demand := g.busiest(); demand < 0.25 { // at light load, losses rise slowly, so noise shifts the estimated limit a lot
		wanted *= 5
	}
	for e := range g.Edges {
		switch lost, allowed := g.excess(e, t.idle); {
		case lost > 2*allowed+float64(6*math.Sqrt(allowed)):
			return 1
		case lost > max(allowed-float64(3*math.Sqrt(allowed)), allowed/4):
			times = max(times, min(wanted/allowed, 4))
		}
	}
	return times
}

// warming reports whether the misses of a cache are still decreasing.
func (g *reading) warming() bool {
	periods := g.Periods[g.First:]
	if len(periods) < 2 {
		return false
	}
	early, late := model.Sum(periods[:len(periods)/2]), model.Sum(periods[len(periods)/2:])
	for s := range early.Services {
		before, after := float64(early.Services[s].Misses), float64(late.Services[s].Misses)
		if before-after > before/10+float64(3*math.Sqrt(before+after)) {
			return true
		}
	}
	return false
}

// collapsed reports whether timeouts have multiplied the load, by retries or hedges.
func (g *reading) collapsed() bool {
	return slices.ContainsFunc(g.total.Edges, func(c model.EdgeCounts) bool {
		return c.Hedges > c.Calls/2 || c.Retries > c.Calls/20 && lossOf(&c).late > c.Calls/20
	})
}

// capacity runs the load test. The caller fills in the peak load and the conditions of the test.
func (t *loadTest) capacity(first *reading, steady bool) (c findings.Capacity) {
	rate, above := t.search(first, steady)
	if above == nil {
		return c
	}
	c.Limit, c.Service = above.limit(t.idle)
	switch sharp := c.Service >= 0 && t.confirm(rate); {
	case !sharp && c.Limit == findings.TimesOut && !slices.ContainsFunc(first.Edges, shedsWhenLate):
		// Timeouts increase too gradually to mark a capacity limit, so look for the load at which a resource saturates.
		again := loadTest{run: t.run, longest: t.longest, shortest: t.shortest, spent: t.spent, idle: slices.Repeat([]float64{1}, len(t.idle))}
		c = again.capacity(first, steady)
		c.EarlyTimeouts, t.sustained = true, again.sustained
		return c
	case !sharp || t.coldStart(above, c.Service):
		return findings.Capacity{}
	}
	c.Rate = rate
	above.describe(&c)
	return c
}

// shedsWhenLate reports whether timeouts on an edge take load off the system, in which case the system may never
// saturate.
func shedsWhenLate(e model.Edge) bool { return e.Call.Breaker != nil || e.Call.Propagate }

// coldStart reports whether the bottleneck was overloaded only because a cache never filled. Whether that happens is a matter of
// luck over a wide range of loads.
func (t *loadTest) coldStart(above *reading, bottleneck int) bool {
	return t.sustained != nil && above.use[bottleneck].demand > 2.5*t.sustained.use[bottleneck].demand &&
		slices.ContainsFunc(above.System.Services, func(s model.Service) bool { return s.Cache != nil })
}

func seconds(s float64) time.Duration { return time.Duration(min(s*1e9, float64(model.MaxTime))) }
