package meter

import (
	"math"
	"slices"
	"time"

	"lightcone/internal/stats"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Names of the client latency metrics.
const (
	MeanName    = "latency, mean"
	MedianName  = "latency, median"
	P95Name     = "latency, p95"
	TailName    = "latency, 99th percentile"
	P999Name    = "latency, p99.9"
	MaximumName = "latency, maximum"
)

// Names of the latency metrics that cover only the successful operations.
const (
	OKMeanName   = "latency of good answers, mean"
	OKMedianName = "latency of good answers, median"
	OKP95Name    = "latency of good answers, p95"
	OKTailName   = "latency of good answers, 99th percentile"
	OKP999Name   = "latency of good answers, p99.9"
)

// Latencies holds how long clients waited for responses, measured from when each operation was due. Unanswered
// operations are included as censored values: their response would have taken longer than the client waited.
type Latencies struct {
	InOrder []time.Duration // in the order in which the operations were issued
	Sorted  []time.Duration
	Least   time.Duration // the shortest unanswered wait; the maximum Duration if there is none

	unanswered int
}

// LatenciesOf returns the Latencies of waits that all ended in a response.
func LatenciesOf(waited []time.Duration) Latencies {
	l := Latencies{InOrder: waited, Sorted: slices.Clone(waited), Least: math.MaxInt64}
	slices.Sort(l.Sorted)
	return l
}

// LatenciesByKind returns the latencies of the reads, and those of the other operations.
func (s *Seen) LatenciesByKind() (reads, writes Latencies) {
	reads = s.latencies(func(k check.Kind) bool { return !k.Writes() })
	writes = s.latencies(check.Kind.Writes)
	return reads, writes
}

// LatenciesOfClients is like [Seen.LatenciesByKind], for the operations of some clients.
func (s *Seen) LatenciesOfClients(includes func(client int) bool) (reads, writes Latencies) {
	reads = s.latenciesWhere(func(op *check.Operation) bool { return includes(op.Client) && !op.Op.Kind.Writes() })
	writes = s.latenciesWhere(func(op *check.Operation) bool { return includes(op.Client) && op.Op.Kind.Writes() })
	return reads, writes
}

func (s *Seen) latencies(counts func(check.Kind) bool) Latencies {
	return s.latenciesWhere(func(op *check.Operation) bool { return counts(op.Op.Kind) })
}

func (s *Seen) latenciesWhere(counts func(*check.Operation) bool) Latencies {
	waited, least, unanswered := make([]time.Duration, 0, s.ended+s.overdue), time.Duration(math.MaxInt64), 0
	for i := s.first; i < len(s.history); i++ {
		w, outcome := s.waits[i], s.history[i].Outcome
		if s.wasRefused(i) || s.InFlight(i) || !counts(&s.history[i]) {
			continue
		}
		waited = append(waited, w.Length())
		if outcome != check.OK && !w.Answered {
			least, unanswered = min(least, w.Length()), unanswered+1
		}
	}
	l := LatenciesOf(waited)
	l.Least, l.unanswered = least, unanswered
	return l
}

// wasRefused reports whether the i-th operation failed before its client lost patience. A quick refusal would make a dead
// service look fast, and so would leaving out an operation that failed only when it timed out.
func (s *Seen) wasRefused(i int) bool {
	timeout := s.patience - s.patience/10 // a client's clock may run fast
	hasTimedOut := timeout > 0 && s.waits[i].Length() >= timeout
	return s.history[i].Outcome == check.Failed && !hasTimedOut
}

// Successes returns the latencies of the operations that succeeded.
func (s *Seen) Successes() Latencies {
	if len(s.InOrder) == s.succeeded {
		return s.Latencies
	}
	waited := make([]time.Duration, 0, s.succeeded)
	for i := s.first; i < len(s.history); i++ {
		if s.history[i].Outcome == check.OK {
			waited = append(waited, s.waits[i].Length())
		}
	}
	return LatenciesOf(waited)
}

// SuccessMeasures returns the mean and the percentiles of the result of [Seen.Successes].
func (l *Latencies) SuccessMeasures() []declare.Measure {
	return l.summary(OKMeanName, OKMedianName, OKP95Name, OKTailName, OKP999Name)
}

func (l *Latencies) measures() []declare.Measure {
	maximum := l.exact(declare.Plain(MaximumName, "ms", math.NaN(), len(l.Sorted)), 1).As(measure.KindDuration)
	return append(l.summary(MeanName, MedianName, P95Name, TailName, P999Name), maximum)
}

// summary returns the mean and the percentiles, under the given names.
func (l *Latencies) summary(meanName, median, p95, p99, p999 string) []declare.Measure {
	samples := l.samples()
	percentile := func(name string, p float64) declare.Measure { return l.exact(declare.Percentile(name, p, samples), p) }
	mean := l.Mean()
	mean.Name = meanName
	return []declare.Measure{mean, percentile(median, 0.5), percentile(p95, 0.95), percentile(p99, 0.99), percentile(p999, 0.999)}
}

// MedianAndTail returns the median and the 99th percentile, under the given names.
func (l *Latencies) MedianAndTail(median, p99 string) []declare.Measure {
	samples := l.samples()
	return []declare.Measure{l.exact(declare.Percentile(median, 0.5, samples), 0.5), l.exact(declare.Percentile(p99, 0.99, samples), 0.99)}
}

func (l *Latencies) samples() *measure.Samples {
	samples := &measure.Samples{Censored: l.unanswered, Least: l.Least}
	for _, d := range l.Sorted {
		samples.Add(d)
	}
	return samples
}

// Dependence measures the autocorrelation of successive latencies.
func (l *Latencies) Dependence() measure.Dependence {
	var s measure.Series
	for _, d := range l.InOrder {
		s.Add(Milliseconds(d))
	}
	return s.Dependence()
}

// Mean returns the mean latency, in milliseconds. It has a standard error only if there are enough operations to
// estimate their autocorrelation.
func (l *Latencies) Mean() declare.Measure {
	m := declare.Successive(MeanName, "ms", len(l.InOrder), func(i int) float64 { return Milliseconds(l.InOrder[i]) })
	m.Kind = measure.KindLatency
	m.Above = l.Least < math.MaxInt64
	if m.Above || len(l.InOrder) < measure.Slices {
		m.Error, m.Batches, m.TooShort = 0, 0, !m.Above && m.N >= measure.Batches
	}
	return m
}

// Quantile returns the p-quantile of the latencies. There must be at least one latency.
func (l *Latencies) Quantile(p float64) time.Duration { return stats.UpperQuantile(l.Sorted, p) }

// exact sets the value of a metric to the p-quantile, without the rounding of a histogram.
func (l *Latencies) exact(m declare.Measure, p float64) declare.Measure {
	if len(l.Sorted) > 0 {
		at := l.Quantile(p)
		m.Value, m.Above = Milliseconds(at), l.Least <= at
	}
	return m
}

// AlsoCalled maps a common alias of a metric, such as "latency, p99", to the metric's name.
func AlsoCalled(name string) string {
	switch name {
	case "latency, p50", "latency, 50th percentile":
		return MedianName
	case "latency, 95th percentile":
		return P95Name
	case "latency, p99":
		return TailName
	case "latency, 99.9th percentile":
		return P999Name
	case "latency, max":
		return MaximumName
	}
	return name
}

// Period sums the latencies of the operations in one period of a run.
type Period struct {
	From sim.Time
	Sum  float64 // in milliseconds
	N    int
}

// Milliseconds converts a duration to milliseconds.
func Milliseconds(d time.Duration) float64 { return float64(d) / 1e6 }
