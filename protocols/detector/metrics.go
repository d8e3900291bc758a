package detector

import (
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// qualityWatch measures the quality of service. Its observations are not independent: nodes that miss the same
// heartbeat are wrong together, and all nodes detect the same crash.
type qualityWatch struct {
	*Watch
	trust *Trust
}

func newQualityWatch(c Config, nodes int) *qualityWatch {
	return &qualityWatch{NewWatch(c, nodes), newTrust(c, nodes)}
}

// Wants selects the events that either observer needs.
func (w *qualityWatch) Wants(k sim.Kind) bool { return w.Watch.Wants(k) || w.trust.Wants(k) }

// Observe forwards an event to both observers.
func (w *qualityWatch) Observe(e *sim.Event) {
	w.Watch.Observe(e)
	w.trust.Observe(e)
}

// Begin discards everything measured so far.
func (w *qualityWatch) Begin(now sim.View) {
	w.Watch.Begin(now.Now())
	w.trust.Begin(now.Now())
}

func (w *qualityWatch) Measures(end sim.View) []declare.Measure {
	now := end.Now()
	r := w.reportAt(now)
	right, all := w.trust.Right(now)
	rightOverall, watched := w.trust.overall(now)
	mistakes := declare.Count("mistakes", "mistakes", r.Mistakes)
	mistakes.Exposure = new(w.trust.exposure(now))
	return []declare.Measure{
		declare.MeanDuration("detection time", "s", w.detections(now), measure.Span{From: w.since, To: now}),
		declare.Count("crashes not detected", "pairs", r.Undetected),
		mistakes,
		withError(w.perMistake("mistake recurrence", all, now), r.Cycles, Cycle.Recurrence),
		withError(w.mistakeDuration(now), r.Cycles, func(c Cycle) time.Duration { return c.Mistake }),
		withError(w.perMistake("good period", right, now), r.Cycles, func(c Cycle) time.Duration { return c.Good }),
		w.accuracy(r, now),
		declare.Ratio("overall query accuracy", "of time", rightOverall.Seconds(), watched.Seconds()).As(measure.KindTimeShare),
	}
}

// perMistake returns a total time divided by the number of mistakes.
func (w *qualityWatch) perMistake(name string, total time.Duration, now sim.Time) declare.Measure {
	mistakes := w.trust.Began()
	m := declare.Ratio(name, "s", total.Seconds(), float64(mistakes)).As(measure.KindTimePerEvent)
	m.N = max(1, mistakes)
	m.Unbiased = true
	// The total is over all pairs of nodes, so with few mistakes the ratio can exceed anything that was observed.
	observed := min(total, now.Sub(w.since)).Seconds()
	if mistakes == 0 || m.Value > observed {
		m.Value = observed
		m.Above = true
	}
	return m
}

// mistakeDuration returns the mean duration of the mistakes. If they all come from the network's own delays and losses,
// the time spent wrong per mistake that ended estimates that mean, however short the pooled runs are.
func (w *qualityWatch) mistakeDuration(now sim.Time) declare.Measure {
	_, wrong, mistakes := w.trust.intervals(now)
	m := declare.MeanDuration("mistake duration", "s", mistakes, measure.Span{From: w.since, To: now})
	m.N = max(1, m.N)
	m.TooShort = false
	if !w.trust.faulty {
		m.Part = wrong.Total().Duration.Seconds()
		m.Whole = float64(wrong.Ends())
		m.Unbiased = true
	}
	return m
}

// withError gives a mean the standard error of the corresponding part of the cycles, unless it is a lower bound.
func withError(m declare.Measure, cycles []Cycle, part func(Cycle) time.Duration) declare.Measure {
	if !m.Above {
		mean := declare.Successive(m.Name, m.Unit, len(cycles), func(i int) float64 { return part(cycles[i]).Seconds() })
		m.Error = mean.Error
		m.Batches = mean.Batches
	}
	return m
}

// accuracy returns the share of time in which nodes are right about nodes that are up. Its standard error is that of
// the share of good periods in the cycles, as a linearized ratio.
func (w *qualityWatch) accuracy(r Report, now sim.Time) declare.Measure {
	cycles := r.Accuracy()
	right, all := w.trust.Right(now)
	m := declare.Ratio("query accuracy", "of time", right.Seconds(), all.Seconds()).As(measure.KindTimeShare)
	if all == 0 {
		m.Value = cycles.Value
	}
	length := 0.0
	off := declare.Successive("", "", len(r.Cycles), func(i int) float64 {
		c := r.Cycles[i]
		length += c.Recurrence().Seconds()
		return c.Good.Seconds() - float64(cycles.Value*c.Recurrence().Seconds())
	})
	m.N = len(r.Cycles)
	if off.Batches > 0 {
		m.Error, m.Batches = float64(off.Error*off.Whole)/length, off.Batches
	}
	return m
}
