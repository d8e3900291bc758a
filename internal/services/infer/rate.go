package infer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/internal/input/document"
)

// minArrivals is the number of traces from which a rate is estimated.
const minArrivals = 5

// arrivals describes the entry requests.
type arrivals struct {
	starts  []int64
	weight  float64 // the number of real requests that they stand for
	stated  int     // how many state their sampling probability
	limited int     // how many were sampled by a rate limiter
}

// add counts an entry request, and returns the number of real requests that it stands for.
func (a *arrivals) add(r *request) float64 {
	weight := float64(cmp.Or(r.weight, 1))
	a.starts, a.weight = append(a.starts, r.start), a.weight+weight
	if r.weight > 0 {
		a.stated++
	} else if r.rateLimited {
		a.limited++
	}
	return weight
}

// sampledShare returns the share of the entry requests that were traced.
func (b *builder) sampledShare() float64 {
	return cmp.Or(b.Sampling, float64(len(b.arrivals.starts))/b.arrivals.weight)
}

// setRate sets the rate of entry requests. It returns the real rate while the traces were taken, or 0 if that is unknown.
func (b *builder) setRate() (measured float64) {
	starts := b.arrivals.starts
	slices.Sort(starts)
	sampled, period, pauses := arrivalRate(starts)
	share := b.sampledShare()
	if b.Traces >= minArrivals {
		measured = min(sampled/share, 1e9)
	}
	switch {
	case b.Options.Rate > 0:
		b.Model.Rate, b.rateSource = b.Options.Rate, "from --rate"
	case measured == 0:
		b.Model.Rate, b.rateSource = 1, "assumed: the traces are too few or too far apart to give a rate"
		b.assume("1 request arrives per second, since the traces are too few or too far apart to give a rate (--rate).")
	default:
		b.Model.Rate = document.Rounded(measured, 3)
		if pauses > 0 {
			b.note("The rate leaves out %s in which no request arrived.", document.Counting(pauses, "long pause"))
		}
		b.rateSource = fmt.Sprintf("%d requests in %s", len(starts), FormatTime(period)) + b.explainSampling(share)
	}
	return measured
}

// explainSampling reports where the sampled share of requests comes from, and returns the end of the rate's comment.
func (b *builder) explainSampling(share float64) string {
	a, rate, percent := &b.arrivals, decimal(b.Model.Rate, 3), decimal(100*share, 3)
	if b.Sampling > 0 {
		return ", sampled at " + percent + "%"
	}
	if a.limited > 0 {
		b.warn("A rate limiter sampled %d of the %d entry requests, so the real rate may be far above %s/s (--rate).", a.limited, len(a.starts), rate)
	}
	switch {
	case a.stated == 0:
		b.assume("Every request was traced and exported, so the rate is %s/s (--sampling, --rate).", rate)
		return "; assumed: every request was traced"
	case a.stated < len(a.starts):
		b.assume("%d of the %d entry requests state no sampling probability, and count as one request each.", len(a.starts)-a.stated, len(a.starts))
	}
	b.assume("Every sampled trace was exported. The spans say that %s %% of the requests were sampled, so the rate is %s/s (--sampling, --rate).", percent, rate)
	return ", sampled at " + percent + "% according to the spans; assumed: every sampled trace was exported"
}

// arrivalRate returns the rate per second of the sorted start times, and the period that it is based on. It leaves out
// pauses, such as those between two exports: gaps of more than 10 s that are also 50 times the third quartile of the
// gaps. The rate is 0 if the times are too few or too sparse to give one.
func arrivalRate(starts []int64) (rate float64, period time.Duration, pauses int) {
	if len(starts) < minArrivals {
		return 0, 0, 0
	}
	gaps := make([]float64, len(starts)-1)
	for i := range gaps {
		gaps[i] = float64(starts[i+1]-starts[i]) / 1e9
	}
	slices.Sort(gaps)
	longest, seconds := max(10, 50*percentile(gaps, 75)), 0.0
	for _, gap := range gaps {
		if gap > longest {
			pauses++
		} else {
			seconds += gap
		}
	}
	if rate = float64(len(gaps)-pauses) / seconds; !(rate >= 1.0/3600 && rate <= 1e6) {
		return 0, 0, 0
	}
	return rate, time.Duration(seconds * 1e9), pauses
}
