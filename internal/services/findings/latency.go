package findings

import (
	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/services/model"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

func (r *run) meanLatency() result.Measure {
	if r.waits.least < forever {
		m := meanOf(meter.MeanName, &r.waits.Histogram)
		m.Above = true
		return m
	}
	return r.ratio(meter.MeanName, "ms", r.waits.N, r.latencySums).As(measure.KindLatency)
}

// latency returns a metric for the p-quantile of the latency that users saw. p = 1 gives the maximum.
func (r *run) latency(name string, p float64) result.Measure {
	w := r.waits
	m := w.percentile(name, p)
	if w.N == 0 {
		return m
	}
	at, _ := w.quantile(p)
	if p == 1 {
		m.Quantile, m.Samples = 0, ""
		return m.As(measure.KindDuration)
	}
	residuals := r.residuals(func(b *period) (float64, float64) { return b.Users.Latency.Within(at), float64(b.Users.Latency.N) })
	return result.PercentileWithin(m, w.Quantile, r.dependence(), residuals)
}

// percentile returns a metric for the p-quantile of the waits, without a confidence interval.
func (w *waits) percentile(name string, p float64) result.Measure {
	m := declare.Percentile(name, p, w.samples())
	if w.N > 0 {
		at, above := w.quantile(p)
		m.Value, m.Above = meter.Milliseconds(at), above
	}
	return m
}

func meanOf(name string, h *services.Histogram) result.Measure {
	return declare.Share(name, "ms", h.Sum/1e6, float64(h.N)).As(measure.KindLatency)
}

func quantileOf(name string, h *services.Histogram, p float64) result.Measure {
	return declare.Percentile(name, p, &measure.Samples{Histogram: *h})
}
