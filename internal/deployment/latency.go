package deployment

import (
	"math"
	"slices"

	"lightcone/internal/analysis/meter"
	"lightcone/models/reliability"
)

// Latency describes the reads or the writes of a site. The times are in ms, and are 0 if no operation succeeds. An operation
// that timed out counts as slower than any other.
type Latency struct {
	Median float64 `json:"median"`
	// Low and High are the least and the greatest median for any site of the leader, since an election may go either way.
	Low    float64 `json:"low"`
	High   float64 `json:"high"`
	Failed float64 `json:"failed"` // the share of operations

	// Above says that half of the operations timed out, so that the median is only a lower bound.
	Above bool `json:"above,omitempty"`

	interval Estimate // the 95 % confidence interval of the median
}

// latencyOf pools one kind of operation of one site over the runs. It returns nil if there was none.
func (p *point) latencyOf(trials []*trial, of func(*trial) operations) *Latency {
	var all operations
	var pooled []float64
	byLeader := map[string][]float64{}
	for _, t := range trials {
		o := of(t)
		all.Started += o.Started
		all.Succeeded += o.Succeeded
		pooled = append(pooled, o.samples()...)
		if len(o.Latencies) > 0 {
			byLeader[t.Leader] = append(byLeader[t.Leader], o.samples()...)
		}
	}
	if all.Started == 0 {
		return nil
	}
	l := &Latency{Failed: 1 - all.share()}
	if all.Succeeded == 0 {
		return l
	}
	timeout := meter.Milliseconds(min(p.pace.timeout, p.pace.patience))
	atLeast := func(ms float64) float64 {
		if ms == unanswered {
			return timeout
		}
		return ms
	}
	l.Above = median(pooled) == unanswered
	l.Median = atLeast(median(pooled))
	bounds := reliability.OrderStatistics(pooled, 0.5, 0.95)
	l.interval = Estimate{Mean: l.Median, Low: atLeast(bounds.Low), High: bounds.High}
	l.Low = l.Median
	l.High = l.Median
	for _, samples := range byLeader {
		l.Low = min(l.Low, atLeast(median(samples)))
		l.High = max(l.High, atLeast(median(samples)))
	}
	return l
}

// unanswered is the latency of an operation that timed out.
const unanswered = math.MaxFloat64

// samples returns the recorded latencies in ms.
func (o operations) samples() []float64 {
	samples := slices.Repeat([]float64{unanswered}, o.TimedOut)
	for _, latency := range o.Latencies {
		samples = append(samples, meter.Milliseconds(latency))
	}
	return samples
}

// median sorts the samples, and returns the lower of the middle ones.
func median(samples []float64) float64 {
	slices.Sort(samples)
	return samples[(len(samples)-1)/2]
}
