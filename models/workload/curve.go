package workload

import (
	"slices"
	"sort"
	"time"

	"lightcone/internal/text/mismatch"
)

// Step is a request rate that holds from a given time until the next step.
type Step struct {
	At   time.Duration // since the start of the run
	Rate float64       // requests per second, 0 or more
}

// Curve is a load curve: a request rate that changes in steps. The first rate also holds before the first step, and the
// last rate holds forever.
//
// A curve turns a stationary arrival process into one that follows the curve, by a change of time (Çinlar 1975):
// sample each gap at the rate [Curve.Base], and pass it through [Curve.Stretch]. Poisson arrivals then form a
// nonhomogeneous Poisson process, and evenly spaced arrivals stay evenly spaced within each step.
type Curve struct {
	base  float64
	rates []float64 // of each step; neighbors differ
	times guide     // when each step starts, in ns; the first starts at 0
	loads guide     // the integral of rate/base up to each step, in ns
}

// Never is the wait that [Curve.Stretch] returns if the rate stays 0 for good. It is about 70 years.
const Never = time.Duration(1 << 61)

// NewCurve returns the curve with the given steps, whose times must increase. Steps before time 0 only determine the
// initial rate.
func NewCurve(steps []Step) (*Curve, error) {
	peak := 0.0
	for i, s := range steps {
		if !(s.Rate >= 0 && s.Rate <= fastest) {
			return nil, mismatch.Got("workload: steps[%d].Rate is %v per second", i, s.Rate).Want("0 to %v", fastest)
		}
		if i > 0 && s.At <= steps[i-1].At {
			return nil, mismatch.Got("workload: steps[%d].At is %v", i, s.At).Want("more than the previous step's %v", steps[i-1].At)
		}
		peak = max(peak, s.Rate)
	}
	if peak < slowest {
		return nil, mismatch.Got("workload: the curve has no load").Want("at least one rate above 0")
	}
	return curveOf(steps, peak), nil
}

// curveOf builds a curve from steps in time order. Of several steps at the same time, the last one counts.
func curveOf(steps []Step, base float64) *Curve {
	rates, times, loads := []float64{steps[0].Rate}, []float64{0}, []float64{0}
	for _, s := range steps {
		at, last := float64(max(s.At, 0)), len(rates)-1
		switch {
		case at == times[last] && last > 0 && s.Rate == rates[last-1]:
			rates, times, loads = rates[:last], times[:last], loads[:last]
		case at == times[last]:
			rates[last] = s.Rate
		case s.Rate != rates[last]:
			loads = append(loads, loads[last]+float64((at-times[last])*(rates[last]/base)))
			rates, times = append(rates, s.Rate), append(times, at)
		}
	}
	return &Curve{base, rates, newGuide(times), newGuide(loads)}
}

// Base returns the rate per second at which to sample the gaps for Stretch.
func (c *Curve) Base() float64 { return c.base }

// Stretch returns the length of a gap that starts at time now, given its length at the base rate. Its expected cost
// does not depend on the number of steps.
func (c *Curve) Stretch(now, gap time.Duration) time.Duration {
	load := c.load(now) + float64(gap)
	i := c.loads.find(load)
	if c.rates[i] == 0 { // only the last step, since any other idle step has the same load as its successor
		return Never
	}
	at := c.times.keys[i] + float64((load-c.loads.keys[i])*(c.base/c.rates[i]))
	return time.Duration(min(max(at-float64(now), 0)+0.5, float64(Never)))
}

// load returns the integral of rate/base up to time t.
func (c *Curve) load(t time.Duration) float64 {
	i := c.times.find(float64(t))
	return c.loads.keys[i] + float64((float64(t)-c.times.keys[i])*(c.rates[i]/c.base))
}

// Mean returns the mean rate per second from one time to a later one.
func (c *Curve) Mean(from, to time.Duration) float64 {
	if !c.Varies(from, to) {
		return c.rates[c.times.find(float64(from))]
	}
	return float64(c.base*(c.load(to)-c.load(from))) / float64(to-from)
}

// Varies reports whether the rate changes between two times.
func (c *Curve) Varies(from, to time.Duration) bool {
	next := c.times.find(float64(from)) + 1
	return next < len(c.rates) && c.times.keys[next] < float64(to)
}

// Steps returns the steps at which the rate changes. The first is at time 0.
func (c *Curve) Steps() []Step {
	steps := make([]Step, len(c.rates))
	for i, rate := range c.rates {
		steps[i] = Step{time.Duration(c.times.keys[i]), rate}
	}
	return steps
}

// Times returns the curve multiplied by factors that change in steps, in time order. The factor is 1 before the first
// of them. The base rate stays the same.
func (c *Curve) Times(factors []Step) *Curve {
	var product []Step
	steps, rate, factor := c.Steps(), c.rates[0], 1.0
	for len(steps)+len(factors) > 0 {
		var at time.Duration
		if len(factors) == 0 || len(steps) > 0 && steps[0].At <= factors[0].At {
			at, rate, steps = steps[0].At, steps[0].Rate, steps[1:]
		} else {
			at, factor, factors = factors[0].At, factors[0].Rate, factors[1:]
		}
		product = append(product, Step{at, float64(rate * factor)})
	}
	return curveOf(product, c.base)
}

// guide finds a value's place in a sorted list in constant expected time, with a guide table (Chen and Asau 1974).
type guide struct {
	keys  []float64 // ascending, from 0
	scale float64   // cells per unit of the keys
	first []int32   // for each cell, and for the end: the index of the first key in this cell or a later one
}

func newGuide(keys []float64) guide {
	g := guide{keys: slices.Clip(keys), scale: float64(len(keys)) / max(keys[len(keys)-1], 1), first: make([]int32, len(keys)+2)}
	for _, k := range keys {
		g.first[g.cell(k)+1]++
	}
	for i := range g.first[1:] {
		g.first[i+1] += g.first[i]
	}
	return g
}

func (g *guide) cell(x float64) int {
	return int(min(max(float64(x*g.scale), 0), float64(len(g.keys))))
}

// find returns the index of the last key that is at most x, or 0 if there is none.
func (g *guide) find(x float64) int {
	cell := g.cell(x)
	lo, hi := int(g.first[cell]), int(g.first[cell+1])
	return max(0, lo+sort.Search(hi-lo, func(i int) bool { return g.keys[lo+i] > x })-1)
}
