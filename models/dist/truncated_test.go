package dist

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Each distribution has four equally likely values, so a range from one of them to another keeps a known number.
func TestTruncationKeepsTheValuesAtItsEnds(t *testing.T) {
	for _, scale := range []float64{1, 0.1, 0.7, 49, 1e7} {
		for _, shift := range []float64{0, 0.1, -0.3, 5e6} {
			var values []float64
			var counts, parts Mixture
			for k := range 4 {
				count := Constant{float64(k)}
				values = append(values, float64(scale*count.Value)+shift)
				counts.Parts = append(counts.Parts, Part{1, count})
				parts.Parts = append(parts.Parts, Part{1, Shifted{Scaled{scale, count}, shift}})
			}
			requireKeptValues(t, parts, values)
			requireKeptValues(t, Shifted{Scaled{scale, counts}, shift}, values)
		}
	}
}

func requireKeptValues(t *testing.T, d Dist, values []float64) {
	t.Helper()
	for first := range values {
		for last := first; last < len(values); last++ {
			truncated := Truncated{d, values[first], values[last]}
			require.NoError(t, truncated.Validate())
			kept := values[first : last+1]
			mean := 0.0
			for i, x := range kept {
				require.InDelta(t, float64(i+1)/float64(len(kept)), truncated.CDF(x), 1e-12, "%v at %v", truncated, x)
				mean += x / float64(len(kept))
			}
			require.InDelta(t, mean, Mean(truncated), 1e-2*(values[1]-values[0]), "%v", truncated)
		}
	}
}

func TestTruncationToTheWholeRangeKeepsTheMean(t *testing.T) {
	d, err := Parse("truncated(10ms * bernoulli(p=0.1), lo=0ms, hi=10ms)", Durations)
	require.NoError(t, err)
	require.InEpsilon(t, 0.1*10e6, Mean(d), 1e-9)
}
