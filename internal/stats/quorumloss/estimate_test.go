package quorumloss

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// Failovers come at random, with exponential lengths, so their true share of the time is their rate times their mean length.
func TestIntervalCoversTheLongRun(t *testing.T) {
	const length, meanFailover, sweeps = 1e4, 0.3, 200
	risk := Risk{Unavailability: 1e-6, IsExact: true, Longest: 1}
	r := rand.New(rand.NewPCG(1, 2))
	for _, perRun := range []float64{0.01, 0.3, 20} {
		truth := risk.Unavailability + perRun*meanFailover/length
		misses := 0
		for range sweeps {
			runs := make([]Sample, 25)
			for i := range runs {
				s := &runs[i]
				s.Measured = length
				for at := r.ExpFloat64(); at < perRun; at += r.ExpFloat64() {
					outage := meanFailover * r.ExpFloat64()
					s.Outages++
					s.Down += outage
					s.Squares += outage * outage
				}
			}
			e, ok := risk.Estimate(Unavailability, runs, 0.95)
			require.True(t, ok)
			if truth < e.Low || truth > e.High {
				misses++
			}
		}
		require.LessOrEqual(t, misses, sweeps/10, "%v failovers per run", perRun)
	}
}

func TestLossesThatWereSeenCountOnlyOnce(t *testing.T) {
	risk := Risk{Unavailability: 0.01, IsExact: true, Longest: 1}
	e, _ := risk.Estimate(ByTime, []Sample{{Measured: 1000, Down: 502, Lost: 500, Outages: 3, Losses: 1}}, 0.95)
	require.InDelta(t, 1-0.01-0.002, e.Value, 1e-12)
}

func TestUnseenFailoversAreBoundedByTheRateOfFailures(t *testing.T) {
	risk := Risk{Unavailability: 1e-6, IsExact: true, Longest: 2, Changes: 1e-6}
	e, _ := risk.Estimate(Unavailability, []Sample{{Measured: 60}}, 0.95)
	require.InEpsilon(t, 3e-6, e.High, 1e-9)

	risk.Changes = 0 // something else can cause outages
	e, _ = risk.Estimate(Unavailability, []Sample{{Measured: 60}}, 0.95)
	require.InEpsilon(t, 3.689*2/60, e.High, 0.001) // -ln(0.025) outages
}
