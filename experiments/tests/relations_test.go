package tests

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/check"
)

// TestMetricRelations checks relations between runs that need no expected value. It finds the duration metrics by their
// units, so it covers a new metric or protocol without an edit.
func TestMetricRelations(t *testing.T) {
	for _, s := range measuredSystems(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			cases := s.cases(1)
			if !tier.IsFull() {
				cases = cases[:long.Size(2, 10)]
			}
			for _, c := range cases {
				base := c.run(t)
				if base == nil {
					continue
				}
				c.agreesWithClients(t, base)
				c.sameTrafficSameOutage(t, base)
				c.warmUpsAgree(t, base)
				c.openIntervalsAreBounds(t, base)
				c.laterFaultsChangeNothing(t, base)
			}
		})
	}
}

// agreesWithClients compares availability by time and the longest outage with what a busy client saw. Only a fault that
// the state cannot settle may be excused by a note.
func (c faultCase) agreesWithClients(t *testing.T, o *scenario.Outcome) {
	if !c.system.hasClients || o.Result.Now < sim.Time(c.duration) {
		return
	}
	total, longest := outagesSeen(o)
	// A request finds the start or the end of an outage within one timeout.
	tolerance := 2 * busyTimeout.Seconds()
	measured := o.Served.Length().Seconds()
	down := (1 - metricOf(o, result.ByTimeName).Value) * measured
	outages := max(1, metricOf(o, result.OutagesName).Value)
	reported := metricOf(o, result.LongestName).Value
	if math.Abs(down-total) <= outages*tolerance && math.Abs(reported-longest) <= tolerance {
		return
	}
	explained := slices.ContainsFunc(o.Notes(), func(note string) bool { return strings.HasPrefix(note, "availability by time") })
	if !explained || c.fault.total {
		t.Errorf("downtime is %.3fs and the longest outage %.3fs, but clients saw %.3fs and %.3fs: %v", down, reported, total, longest, c)
	}
}

// outagesSeen returns the total and the longest time, in seconds, in which no operation succeeded for a timeout or more.
func outagesSeen(o *scenario.Outcome) (total, longest float64) {
	if o.History == nil { // services keep none, but their requests are evenly spaced and the one fault makes one outage
		down := (1 - metricOf(o, meter.AvailabilityName).Value) * o.Served.Length().Seconds()
		return down, down
	}
	successes := []sim.Time{o.Served.From, o.Served.To}
	for _, op := range o.History {
		if op.Outcome == check.OK && op.Return > o.Served.From {
			successes = append(successes, op.Return)
		}
	}
	slices.Sort(successes)
	for i := range successes[1:] {
		if gap := successes[i+1].Sub(successes[i]); gap > busyTimeout {
			total += gap.Seconds()
			longest = max(longest, gap.Seconds())
		}
	}
	return total, longest
}

// sameTrafficSameOutage replaces the fault with one of another kind that drops the same messages.
func (c faultCase) sameTrafficSameOutage(t *testing.T, base *scenario.Outcome) {
	if c.fault.sameAs == "" {
		return
	}
	twin := c
	twin.fault = faultKind{keys: c.fault.sameAs}
	o := twin.run(t)
	require.NotNil(t, o, twin)
	// The kinds differ in the messages that are in flight when they begin and end.
	for _, m := range durationsOf(base) {
		other := metricOf(o, m.Name)
		tolerance := 2*busyTimeout.Seconds() + 0.05*secondsOf(m)
		if math.IsNaN(m.Value) != math.IsNaN(other.Value) || math.Abs(secondsOf(m)-secondsOf(other)) > tolerance {
			t.Errorf("%q is %v, but %v with %s: %v", m.Name, m.Value, other.Value, twin.faultText(), c)
		}
	}
}

// warmUpsAgree moves the warm-up into the availability section.
func (c faultCase) warmUpsAgree(t *testing.T, base *scenario.Outcome) {
	o := c.run(t, "warm-up=0s", fmt.Sprint("availability.warm-up=", relationWarmUp))
	for _, name := range []string{result.ByTimeName, result.OutagesName, result.LongestName} {
		want := fmt.Sprint(metricOf(base, name).Value) // as text, so that NaN equals NaN
		assert.Equal(t, want, fmt.Sprint(metricOf(o, name).Value), "%q with availability.warm-up: %v", name, c)
	}
}

// openIntervalsAreBounds looks at a fault that outlasts the run. In longer runs, a metric that grows as the fault is
// healed later measures an interval that was open at the original end. There, it must have been a lower bound.
func (c faultCase) openIntervalsAreBounds(t *testing.T, base *scenario.Outcome) {
	if c.place.until < c.duration || c.fault.instant {
		return
	}
	const delay = 3 * time.Second
	sooner := c
	sooner.place.until = c.duration + 100*time.Millisecond
	sooner.duration = c.duration + delay + 2*time.Second
	later := sooner
	later.place.until += delay
	a := sooner.run(t)
	b := later.run(t)
	if a == nil || b == nil {
		return
	}
	for _, m := range durationsOf(a) {
		if isClientLatency(m) && c.place.until > c.duration { // operations are followed until the fault has ended
			continue
		}
		grown := metricOf(b, m.Name)
		// A mean grows by a part of the delay. With other intervals in it, the runs cannot be compared.
		grows := grown.N == m.N && secondsOf(grown)-secondsOf(m) > delay.Seconds()/6
		if cut := metricOf(base, m.Name); grows && c.fault.total && (!cut.Above || math.IsNaN(cut.Value)) {
			t.Errorf("%q is %v and no lower bound, but %v or %v if the fault ends later: %v", m.Name, cut.Value, m.Value, grown.Value, c)
		}
	}
}

// laterFaultsChangeNothing adds a clock step or a restart just before the end. It may start new intervals, but those
// that have ended must keep their lengths.
func (c faultCase) laterFaultsChangeNothing(t *testing.T, base *scenario.Outcome) {
	for _, keys := range []string{"kind: clock-step, by: 10ms", "kind: crash, for: 1ns"} {
		node := c.system.targets[int(c.seed)%len(c.system.targets)]
		late := fmt.Sprintf("{%s, node: %s, at: %v}", keys, node, c.duration-3*time.Nanosecond)
		o := c.run(t, fmt.Sprintf("faults=[%s, %s]", c.faultText(), late))
		if o == nil {
			continue
		}
		for _, m := range durationsOf(base) {
			after := metricOf(o, m.Name)
			if m.Above || !(m.Value > 0) { // no interval has ended
				continue
			}
			if isClientLatency(m) && metricOf(base, meter.UnderWayName).Value > 0 { // the fault hits the followed operations
				continue
			}
			newInterval := after.N > m.N || after.Above
			if !newInterval && !(math.Abs(after.Value-m.Value) <= 0.02*m.Value) {
				t.Errorf("%q is %v, but %v after %s: %v", m.Name, m.Value, after.Value, late, c)
			}
		}
	}
}

// secondsPer gives the units of durations. A round takes 100 ms by default.
var secondsPer = map[string]float64{"ms": 1e-3, "s": 1, "h": 3600, "rounds": 0.1}

func secondsOf(m result.Measure) float64 { return m.Value * secondsPer[m.Unit] }

// durationsOf returns the metrics that are lengths of time.
func durationsOf(o *scenario.Outcome) []result.Measure {
	return slices.DeleteFunc(slices.Clone(o.Measures), func(m result.Measure) bool {
		return secondsPer[m.Unit] == 0 || isClockDifference(m) || m.Name == "worst moment" // a point in time
	})
}

// isClockDifference reports whether a metric compares clock readings. It has a unit of time, but is not an interval.
func isClockDifference(m result.Measure) bool {
	return strings.Contains(m.Name, "clock skew") || strings.Contains(m.Name, "clock error")
}

// metricOf returns a metric of a run, without a value if the run lacks it.
func metricOf(o *scenario.Outcome, name string) result.Measure {
	for _, m := range o.Measures {
		if m.Name == name {
			return m
		}
	}
	return result.PlainMeasure(name, "", math.NaN(), 0)
}

// isClientLatency reports whether a metric covers the operations that are followed past the end of the run.
func isClientLatency(m result.Measure) bool {
	family, _, hasStatistic := strings.Cut(m.Name, ", ")
	return hasStatistic && slices.Contains([]string{"latency", "latency of good answers", "read latency", "write latency"}, family)
}
