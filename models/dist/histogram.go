package dist

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"

	"lightcone/sim"
)

// Bucket is a bucket of a cumulative histogram, as in Prometheus.
type Bucket struct {
	Bound float64 // the upper bound, 0 or more; it may be +Inf
	Count float64 // the number of values that are at most Bound
}

// Histogram is the distribution of nonnegative values that were counted in buckets. Create one with [NewHistogram].
//
// By default, its quantiles are those of Prometheus's histogram_quantile: values are uniform within each bucket, the
// first bucket starts at 0, and values in a +Inf bucket equal the highest finite bound. [Histogram.WithMean] changes the
// shape within the buckets to match a known mean.
type Histogram struct {
	buckets []Bucket
	mean    float64 // as given to WithMean
	fitted  bool
	// tilt shapes all finite buckets: the density at the share t of a bucket's width is proportional to exp(-tilt*t).
	tilt float64
	tail float64 // the mean of the exponential excess over the highest finite bound, in a +Inf bucket
}

// NewHistogram returns the distribution with the given buckets, whose bounds must increase. It copies them.
func NewHistogram(buckets []Bucket) (Histogram, error) {
	h := Histogram{buckets: slices.Clone(buckets)}
	return h, h.Validate()
}

// maxTilt is the tilt at which the values of a bucket are within a billionth of its width from one end, on average.
const maxTilt = 1e9

// WithMean returns the histogram with the same share of values in each bucket, and the given mean.
//
// All finite buckets get the same truncated exponential shape, which has the highest entropy for its mean. If the mean
// of each is at the share m of its width, values in a +Inf bucket exceed the highest finite bound B by an exponential
// amount with mean (m/(1-m))^4 * B/2. That is B/2 if the buckets are uniform, as for a bucket from B to 2B. The steep rise
// lets a well-filled +Inf bucket explain a high mean, while a nearly empty one does not get absurd values.
func (h Histogram) WithMean(mean float64) (Histogram, error) {
	meanAt := func(tilt float64) float64 { return Mean(h.tilted(tilt)) }
	const slack = 1e-6 // allows for a mean that is exactly at an end of its range
	if lo, hi := meanAt(maxTilt), meanAt(-maxTilt); !(mean >= lo-float64(slack*meanAt(0)) && mean <= hi+float64(slack*hi)) {
		return h, &problem{"Histogram", "mean", number(mean), "a mean that the buckets allow"}
	}
	h = h.tilted(minFloat(-maxTilt, maxTilt, func(tilt float64) bool { return meanAt(tilt) <= mean }))
	h.mean, h.fitted = mean, true
	return h, nil
}

func (h Histogram) tilted(tilt float64) Histogram {
	h.tilt = tilt
	if n := len(h.buckets); math.IsInf(h.buckets[n-1].Bound, 1) {
		up, _ := tiltedMoments(tilt)
		down, _ := tiltedMoments(-tilt)
		odds := float64(up / down * (up / down))
		h.tail = float64(float64(odds*odds) * h.buckets[n-2].Bound / 2)
	}
	return h
}

// span returns the bounds of bucket i, and the shares of all values that are below it and at most in it.
func (h Histogram) span(i int) (lo, hi, below, through float64) {
	total := h.buckets[len(h.buckets)-1].Count
	if i > 0 {
		lo, below = h.buckets[i-1].Bound, h.buckets[i-1].Count/total
	}
	return lo, h.buckets[i].Bound, below, h.buckets[i].Count / total
}

// Sample returns a random value. It takes one draw from r.
func (h Histogram) Sample(r *sim.Rand) float64 { return h.Quantile(r.Float64()) }

// Moments returns the mean and the variance.
func (h Histogram) Moments() (mean, variance float64) {
	m, v := tiltedMoments(h.tilt)
	part := func(i int) (share, mean, variance float64) {
		lo, hi, below, through := h.span(i)
		if math.IsInf(hi, 1) {
			return through - below, lo + h.tail, float64(h.tail * h.tail)
		}
		return through - below, lo + float64(m*(hi-lo)), float64(v * float64((hi-lo)*(hi-lo)))
	}
	for i := range h.buckets {
		share, center, _ := part(i)
		mean += float64(share * center)
	}
	for i := range h.buckets {
		share, center, spread := part(i)
		variance += float64(share * (spread + float64((center-mean)*(center-mean))))
	}
	return mean, variance
}

// CDF returns the probability of a value of at most x.
func (h Histogram) CDF(x float64) float64 {
	i := sort.Search(len(h.buckets), func(i int) bool { return h.buckets[i].Bound > x })
	switch {
	case x != x:
		return x
	case x < 0:
		return 0
	case i == len(h.buckets):
		return 1
	}
	lo, hi, below, through := h.span(i)
	within := 1.0
	if !math.IsInf(hi, 1) {
		within = tiltedCDF(h.tilt, (x-lo)/(hi-lo))
	} else if h.tail > 0 {
		within = -Expm1((lo - x) / h.tail)
	}
	return min(through, below+float64(within*(through-below)))
}

// Quantile returns the smallest x with CDF(x) >= p.
func (h Histogram) Quantile(p float64) float64 {
	if !isProbability(p) {
		return math.NaN()
	}
	total := h.buckets[len(h.buckets)-1].Count
	lo, hi, below, through := h.span(sort.Search(len(h.buckets)-1, func(i int) bool {
		share := h.buckets[i].Count / total
		return share >= p && share > 0
	}))
	switch within := (p - below) / (through - below); {
	case !math.IsInf(hi, 1):
		return min(hi, lo+float64(tiltedQuantile(h.tilt, within)*(hi-lo)))
	case h.tail > 0:
		return lo - float64(h.tail*Log1p(-within))
	}
	return lo
}

// Validate checks that the bounds increase, that the counts do not decrease, and that there are values.
func (h Histogram) Validate() error {
	n := len(h.buckets)
	if n == 0 {
		return errors.New("dist: Histogram has no buckets, want at least 1")
	}
	p, last := problems{distribution: "Histogram"}, Bucket{Bound: -1}
	for i, b := range h.buckets {
		bound, count := fmt.Sprintf("buckets[%d].Bound", i), fmt.Sprintf("buckets[%d].Count", i)
		switch infinite := math.IsInf(b.Bound, 1); {
		case i > 0 && b.Bound <= last.Bound:
			p.add(bound, number(b.Bound), "more than the previous bound")
		case infinite && last.Bound <= 0:
			p.add(bound, number(b.Bound), "a finite bound above 0 first")
		case !infinite:
			p.within(bound, b.Bound, 0, largest/1e40) // leaves room for the tail
		}
		switch {
		case b.Count < last.Count && i > 0:
			p.add(count, number(b.Count), "at least the previous count, since counts are cumulative")
		case b.Count == 0 && i == n-1:
			p.add(count, "0", "more than 0 in the last bucket")
		default:
			p.within(count, b.Count, 0, largest)
		}
		last = b
	}
	return p.err()
}

func (h Histogram) String() string { return Format(h, Numbers) }

// flat is the tilt below which a bucket is uniform to the precision of a float64.
const flat = 1e-17

// tiltedMoments returns the mean and variance of the distribution on [0, 1] with a density proportional to exp(-a*t).
func tiltedMoments(a float64) (mean, variance float64) {
	if a2 := float64(a * a); a2 < 0.01 { // the closed forms would cancel, so use their Taylor series
		a4, a6 := float64(a2*a2), float64(float64(a2*a2)*a2)
		return 0.5 - float64(a*(1.0/12-a2/720+a4/30240-a6/1209600)), 1.0/12 - a2/240 + a4/6048 - a6/172800
	}
	e := 1 / Expm1(a)
	return 1/a - e, 1/float64(a*a) - float64(e*(1+e))
}

func tiltedCDF(a, t float64) float64 {
	switch {
	case math.Abs(a) < flat:
		return t
	case a < 0:
		return 1 - tiltedCDF(-a, 1-t)
	}
	return Expm1(float64(-a*t)) / Expm1(-a)
}

func tiltedQuantile(a, p float64) float64 {
	switch {
	case math.Abs(a) < flat:
		return p
	case a < 0:
		return 1 - tiltedQuantile(-a, 1-p)
	}
	return min(1, -Log1p(float64(p*Expm1(-a)))/a)
}
