package search

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// Fisher's lady tasting tea (The Design of Experiments, 1935): of the 70 ways to choose 4 of 8 cups, 1 has all right, and 16
// have three.
func TestSurpriseIsFishersExactTest(t *testing.T) {
	require.InDelta(t, math.Log10(70), surprise(4, 4, 0, 4), 1e-5)
	require.InDelta(t, math.Log10(70.0/17), surprise(3, 4, 1, 4), 1e-5)
	require.Zero(t, surprise(1, 4, 3, 4))
}

// The plan is made from a rate that was measured with error. Whatever the true rate, its runs should rarely miss a half fix.
func TestPlannedRunsAllowForTheErrorOfTheRate(t *testing.T) {
	const measurements = 2000
	r := sim.NewRand(1, sim.ForStudy)
	for _, rate := range []float64{0.003, 0.01, 0.05, 0.5} {
		missed := 0.0
		for range measurements {
			before := Rate{Runs: DefaultReruns}
			for range before.Runs {
				if r.Bool(rate) {
					before.Failed++
				}
			}
			if before.Failed > 0 { // otherwise nothing can be confirmed
				runs := runsFor(before, halfFix, significance)
				require.LessOrEqual(t, missChance(before, runs, halfFix), significance+1e-12)
				missed += math.Pow(1-halfFix*rate, float64(runs))
			}
		}
		require.Less(t, missed/measurements, significance, rate)
	}
}

func TestFewOldRunsDoNotLoseTheSituationByChance(t *testing.T) {
	for name, c := range map[string]struct {
		before, now Rate
		misses      bool
	}{
		"halved by chance":       {Rate{Runs: 10, Reached: 2}, Rate{Runs: 100, Reached: 9}, false},
		"far less often":         {Rate{Runs: 10, Reached: 9}, Rate{Runs: 100, Reached: 9}, true},
		"never":                  {Rate{Runs: 10, Reached: 1}, Rate{Runs: 100}, true},
		"halved after many runs": {Rate{Runs: 30, Reached: 6}, Rate{Runs: 100, Reached: 9}, true},
	} {
		require.Equal(t, c.misses, StepResult{Before: c.before, Now: c.now}.missesSituation(), name)
	}
}

func TestOnlyRunsInTheSituationCountOnceTheirShareHasHalved(t *testing.T) {
	step := StepResult{Before: Rate{Runs: 5, Reached: 2}, Now: Rate{Runs: 100, Reached: 10}}
	require.Equal(t, 10, step.tested())
	require.Contains(t, step.remark(), "only 10 reached the situation")

	step.Now.Reached = 20
	require.Equal(t, 100, step.tested())
}
