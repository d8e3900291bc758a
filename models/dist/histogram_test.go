package dist

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// histogramQuantile is histogram_quantile as the Prometheus manual describes it.
func histogramQuantile(q float64, buckets []Bucket) float64 {
	rank, below := q*buckets[len(buckets)-1].Count, Bucket{}
	for _, b := range buckets {
		if b.Count >= rank && !math.IsInf(b.Bound, 1) {
			return below.Bound + (b.Bound-below.Bound)*(rank-below.Count)/(b.Count-below.Count)
		} else if b.Count >= rank {
			break
		}
		below = b
	}
	return below.Bound
}

var someBuckets = []Bucket{{1, 0}, {5, 30}, {10, 30}, {25, 80}, {50, 97}, {math.Inf(1), 100}}

func TestAHistogramInterpolatesAsPrometheusDoes(t *testing.T) {
	h, err := NewHistogram(someBuckets)
	require.NoError(t, err)
	for q := 0.005; q < 1; q += 0.01 {
		require.InDelta(t, histogramQuantile(q, someBuckets), h.Quantile(q), 1e-9, q)
	}
	require.Equal(t, []float64{1, 50, 1}, []float64{h.Quantile(0), h.Quantile(1), h.CDF(50)})
	require.InDelta(t, 0.3*3+0.5*17.5+0.17*37.5+0.03*50, Mean(h), 1e-9)
}

func TestAHistogramKeepsItsBucketsAndItsMean(t *testing.T) {
	linear, _ := NewHistogram(someBuckets)
	for _, mean := range []float64{11.5, 15, 18.2, 18.275, 18.3, 25, 500} {
		h, err := linear.WithMean(mean)
		require.NoError(t, err)
		for _, b := range someBuckets {
			require.InDelta(t, b.Count/100, h.CDF(b.Bound), 1e-12)
		}
		const n = 50_000
		var sum, squares, sampled float64
		r := sim.NewRand(1)
		for i := range n {
			p := (float64(i) + 0.5) / n
			x := h.Quantile(p)
			if math.Abs(h.CDF(x)-p) > 1e-9 {
				t.Fatalf("mean %v: CDF(Quantile(%v)) is %v", mean, p, h.CDF(x))
			}
			sum, squares, sampled = sum+x/n, squares+(x-mean)*(x-mean)/n, sampled+h.Sample(&r)/n
		}
		require.InEpsilon(t, mean, Mean(h), 1e-12)
		require.InEpsilon(t, mean, sum, 1e-3)
		require.InEpsilon(t, Var(h), squares, 5e-3)
		require.InDelta(t, mean, sampled, 4*math.Sqrt(Var(h)/n))
	}
}

// With the default buckets of Prometheus, a fast service has nearly all values in the first one.
func TestAHistogramRecoversAnExponentialFromOneBucket(t *testing.T) {
	d, err := Parse("histogram(5ms: 1000, 10ms: 1000, +Inf: 1000, mean=200us)", Durations)
	require.NoError(t, err)
	require.Equal(t, "histogram(5ms: 1000, 10ms: 1000, inf: 1000, mean=200us)", Format(d, Durations))
	for _, p := range []float64{0.1, 0.5, 0.99} {
		require.InEpsilon(t, -200e3*math.Log(1-p), d.Quantile(p), 1e-6)
	}
}

func TestInvalidHistograms(t *testing.T) {
	for text, want := range map[string]string{
		"histogram(2ms: 5, 1ms: 6)":           `"1ms", want more than the previous bound`,
		"histogram(1ms: 5, 2ms: 4)":           `"4", want at least the previous count`,
		"histogram(1ms: 0)":                   "more than 0 in the last bucket",
		"histogram(inf: 3)":                   "a finite bound above 0",
		"histogram(1ms: 0, 2ms: 4, mean=3ms)": `"3ms", want a mean that the buckets allow`,
		"histogram(mean=3ms)":                 "a number",
	} {
		_, err := Parse(text, Durations)
		require.ErrorContains(t, err, want, text)
	}
}
