package stats

import (
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRankMatchesIntegerArithmetic(t *testing.T) {
	for _, n := range []int{1, 2, 7, 100, 1000, 2000, 1_000_000} {
		for perMille := 0; perMille <= 1000; perMille++ {
			percent := float64(perMille) / 10
			want := max(1, (perMille*n+999)/1000)
			require.Equal(t, want, Rank(n, percent/100), "p%v of %d", percent, n)
		}
	}
	require.Zero(t, Rank(0, 0.5))
}

func TestQuantilesDifferOnlyBetweenValues(t *testing.T) {
	sample := []float64{10, 20, 40, 80}
	for _, c := range []struct{ p, nearest, upper, interpolated float64 }{
		{0, 10, 10, 10},
		{0.25, 10, 20, 17.5},
		{0.5, 20, 40, 30},
		{0.625, 40, 40, 37.5},
		{1, 80, 80, 80},
	} {
		require.Equal(t, c.nearest, Quantile(sample, c.p), c.p)
		require.Equal(t, c.upper, UpperQuantile(sample, c.p), c.p)
		require.Equal(t, c.interpolated, InterpolatedQuantile(sample, c.p), c.p)
	}
}

func TestChooseMatchesBigIntegers(t *testing.T) {
	for n := range 55 {
		for k := range n + 1 {
			want := float64(new(big.Int).Binomial(int64(n), int64(k)).Int64())
			require.Equal(t, want, Choose(n, k), "%d choose %d", n, k)
			require.InDelta(t, math.Log(want), LogChoose(n, k), 1e-12)
		}
		require.Zero(t, Choose(n, -1))
		require.Zero(t, Choose(n, n+1))
	}
}

func TestBinomialMass(t *testing.T) {
	require.InEpsilon(t, 10*0.3*0.3*0.7*0.7*0.7, BinomialMass(2, 5, 0.3), 1e-13)
	require.Equal(t, 1.0, BinomialMass(0, 5, 0))
	require.Equal(t, 1.0, BinomialMass(5, 5, 1))
	require.Zero(t, BinomialMass(1, 5, 0))

	const n = 1_000_000 // the coefficient overflows; Stirling's formula gives the central term
	require.InEpsilon(t, math.Sqrt(2/(math.Pi*n)), BinomialMass(n/2, n, 0.5), 1e-6)
}

// The bound is the critical value of the Kolmogorov-Smirnov test at 0.1 %.
func TestExponentialHasItsDistribution(t *testing.T) {
	const n = 20_000
	r := rand.New(rand.NewPCG(1, 2))
	sample := make([]float64, n)
	for i := range sample {
		sample[i] = Exponential(r.Float64)
	}
	slices.Sort(sample)
	distance := 0.0
	for i, x := range sample {
		distance = max(distance, math.Abs(float64(i+1)/n-(1-math.Exp(-x))))
	}
	require.Less(t, distance, 1.95/math.Sqrt(n))
}
