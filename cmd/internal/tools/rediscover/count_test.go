package main

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat/distuv"
)

// At each end of the interval, a count at least as extreme as the observed one has a probability of 2.5%.
func TestRateRatioHasExactTails(t *testing.T) {
	ratio, low, high := rateRatio(11, time.Minute, 23, 3*time.Minute)
	require.InDelta(t, 11/(23/3.0), ratio, 1e-9)
	findsAt := func(ratio float64) distuv.Binomial { return distuv.Binomial{N: 11 + 23, P: ratio / (ratio + 3)} }
	require.InDelta(t, 0.025, findsAt(low).Survival(10), 1e-6)
	require.InDelta(t, 0.025, findsAt(high).CDF(11), 1e-6)
}

func TestRateRatioWithoutFindsIsUnbounded(t *testing.T) {
	_, low, _ := rateRatio(0, time.Minute, 5, time.Minute)
	require.Zero(t, low)
	_, _, high := rateRatio(5, time.Minute, 0, time.Minute)
	require.True(t, math.IsInf(high, 1))
}
