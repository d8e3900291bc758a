package dist

import (
	"math"
	"testing"

	"lightcone/sim"
)

// TestQuantilesAreGivenBack checks that the distribution reproduces any measured percentiles exactly and never
// decreases between them. Its mean must match the integral of the quantile function by the midpoint rule.
func TestQuantilesAreGivenBack(t *testing.T) {
	for _, points := range [][]Percentile{
		{{50, 2e6}, {99, 20e6}, {100, 150e6}},
		{{0, 1e6}, {50, 2e6}, {90, 2e6}, {99, 20e6}, {99.9, 21e6}, {100, 150e6}},
		{{1, 3}, {2, 1e9}, {99.99, 2e9}, {0, 0}, {100, 2e9}},
		{{25, 7}, {75, 9}},
	} {
		q := newQuantiles(points...)
		for _, at := range points {
			if got := q.Quantile(suffix{power: -2, factor: 1}.value(number(at.Percent))); got != at.Value {
				t.Errorf("%v: p%v is %v, want %v", q, at.Percent, got, at.Value)
			}
		}
		const steps = 100_000
		sum, last := 0.0, 0.0
		for i := range steps {
			x := q.Quantile((float64(i) + 0.5) / steps)
			if x < last {
				t.Fatalf("%v: falls from %v to %v at %d", q, last, x, i)
			}
			sum, last = sum+x/steps, x
		}
		if mean, _ := q.Moments(); math.Abs(mean/sum-1) > 1e-3 {
			t.Errorf("%v: mean is %v, want %v", q, mean, sum)
		}
	}
}

// TestSteepQuantiles uses adjacent percentiles so far apart that the log-normal distribution through them has infinite
// moments.
func TestSteepQuantiles(t *testing.T) {
	q := newQuantiles(Percentile{0, 1}, Percentile{50, 1}, Percentile{51, 1e90}, Percentile{100, 1e90})
	mean, variance := q.Moments()
	if !(mean > 0.49e90 && mean < 0.5e90) || !(variance > 0 && !math.IsInf(variance, 0)) {
		t.Errorf("moments are %v and %v, want a mean of a little less than 0.5e90", mean, variance)
	}
	r := sim.NewRand(1)
	for range 1000 {
		if x := q.Sample(&r); !(x >= 1 && x <= 1e90) {
			t.Fatalf("sample is %v, want 1 to 1e90", x)
		}
	}
}
