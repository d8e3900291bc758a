package runs

import (
	"math"
	"slices"

	"lightcone/internal/stats/survival"
	"lightcone/sim/measure"
)

// sampled reports whether a metric is the mean length of intervals that random faults cause, and every run of a point
// has those lengths. Its mean then comes from survival analysis.
func (t *Table) sampled(point, metric int) bool {
	rows := t.At(point)
	lacks := func(r Row) bool { return !r.hasLengths(metric) || !r.Lengths[metric].Sampled }
	return len(rows) > 0 && !slices.ContainsFunc(rows, lacks)
}

func (r *Row) hasLengths(metric int) bool { return r.Lengths != nil && r.Lengths[metric] != nil }

// curve pools the lengths of a point's runs. It returns nil if a run lacks them.
func (t *Table) curve(point, metric int) *survival.Curve {
	var lengths []*measure.Lengths
	for _, r := range t.At(point) {
		if !r.hasLengths(metric) {
			return nil
		}
		lengths = append(lengths, r.Lengths[metric])
	}
	return survival.Pool(lengths)
}

// Survival returns the Kaplan-Meier curve of the intervals behind a mean duration, such as the outages behind MTTR. For
// each of the times, in the metric's unit, it gives the share of intervals that last longer. Both are nil if the runs
// of the point lack these lengths.
func (t *Table) Survival(point, metric int) (times, survival []float64) {
	c := t.curve(point, metric)
	if c == nil {
		return nil, nil
	}
	times, survival = c.Steps()
	for i := range times {
		times[i] /= secondsPer[t.Measures[metric].Unit]
	}
	return times, survival
}

// meanLength estimates a sampled metric. It also returns each run's contribution to the error.
func (t *Table) meanLength(point, metric int, level float64, interval survival.Interval) (Estimate, []float64) {
	m := t.curve(point, metric).Mean(level, interval)
	unit := secondsPer[t.Measures[metric].Unit]
	e := Estimate{
		Value:    m.Value / unit,
		Low:      m.Low / unit,
		High:     m.High / unit,
		Error:    m.Error / unit,
		Level:    level,
		N:        m.N,
		Method:   m.Method,
		Above:    m.TooShort,
		Bounds:   len(t.lowerBounds(point, metric)),
		Missing:  len(t.At(point)) - m.N,
		Events:   m.Ended,
		Rare:     m.Rare,
		TooShort: m.TooShort,
	}
	// If the longest interval takes half of a run, the runs had no room for much longer ones.
	e.LightTail = e.High > e.Low && 2*m.Longest > t.At(point)[0].VirtualTime
	switch {
	case m.TooShort:
		e.Reason = ReasonShortRuns
		e.Settles = t.settlingDuration(point, m.Guess)
	case m.Rare:
		e.Reason = ReasonFewEvents
	case e.LightTail:
		e.Reason = ReasonLightTail
	case m.N > 0 && !e.Known():
		e.Reason = ReasonFewRuns
	}
	return e, m.Influence
}

// settlingDuration returns a duration of runs that is likely to show a mean length that a point's runs are too short
// for. The parameter guess is a rough estimate of that mean, in seconds.
func (t *Table) settlingDuration(point int, guess float64) float64 {
	const lifetimes = 10
	seconds := guess
	for _, r := range t.At(point) {
		seconds = math.Max(seconds, r.VirtualTime)
	}
	return lifetimes * seconds
}

// asInterval turns a lower confidence bound into an interval without an upper end.
func (e Estimate) asInterval() Estimate {
	if e.TooShort {
		e.Low, e.High = e.Value, math.Inf(1)
	}
	return e
}
