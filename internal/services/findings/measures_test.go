package findings_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/services/findings"
	services "lightcone/internal/services/model"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

func TestRatiosOfAClockwork(t *testing.T) {
	tr := system(constant(10*ms), services.Service{Name: "web", Time: constant(2 * ms), Calls: calls(to("db"), to("db"))},
		services.Service{Name: "db", Time: constant(3 * ms)})
	tr.warmUp = 20 * second
	list := findings.Analyze(tr.run()).Measures()
	require.InDelta(t, 2000, named(t, list, meter.AskedName).Value, 1)
	for name, want := range map[string]float64{meter.AvailabilityName: 1, meter.MeanName: 2 + 3 + 3, meter.AttemptsPerName: 1, "throughput": 100,
		"web: utilisation": 0.8, "web: working": 2, "web: waiting for others": 6, "db: arrivals": 200, "db: waiting": 1.5, "db: queue length": 0.3} {
		m := named(t, list, name)
		require.InEpsilon(t, want, m.Value, 0.001, name)
		require.Equal(t, m.Value, m.Part/m.Whole, "%s can be pooled", name)
	}
}

func TestWhatIsNeverAnsweredCountsAgainstTheSystem(t *testing.T) {
	list := findings.Analyze(hung().run()).Measures()
	require.InDelta(t, 10.0/40, named(t, list, meter.AvailabilityName).Value, 0.03)
	for name, want := range map[string]float64{meter.MeanName: 0.75 * 15000, meter.MedianName: 10000, meter.MaximumName: 30000} {
		require.True(t, named(t, list, name).Above, name)
		require.InEpsilon(t, want, named(t, list, name).Value, 0.1, name)
	}
}

func TestATimeoutBoundsOnlyTheQuantilesThatItReaches(t *testing.T) {
	list := findings.Analyze(tiers().slow(2, 10).run()).Measures()
	require.False(t, named(t, list, meter.MedianName).Above)
	require.True(t, named(t, list, meter.P95Name).Above)
	require.Equal(t, 1000.0, named(t, list, meter.P95Name).Value)
}

func TestAmplificationCompounds(t *testing.T) {
	tr := tiers().with(sim.Crash{Node: 2})
	tr.Services[0].Calls[0].Calls[0].Retry, tr.Services[1].Calls[0].Calls[0].Retry = kv.Fixed{Attempts: 2}, kv.Fixed{Attempts: 3}
	require.InDelta(t, 2*3, named(t, findings.Analyze(tr.run()).Measures(), findings.AmplificationName).Value, 0.05)
}

func TestRecoveryTakesAsLongAsAFluidDrains(t *testing.T) {
	patient := storm()
	patient.Users.Call = services.Call{}
	for want, tr := range map[float64]trial{5 * (100 - 20) / (200 - 100): patient, 5 * (300 - 200) / (200 - 100): burst()} {
		r := tr.run()
		require.InDelta(t, want, named(t, findings.Analyze(r).Measures(), findings.RecoveryName).Value, 0.25)
		require.Empty(t, findings.Analyze(r).Stuck())
	}
	list := findings.Analyze(storm().run()).Measures()
	require.Zero(t, named(t, list, findings.RecoveredName).Value)
	require.True(t, named(t, list, findings.RecoveryName).Above)
}

func TestNoiseIsNoTrouble(t *testing.T) {
	if long.Brief() {
		t.Skip("many seeds")
	}
	tr := system(exponential(10*ms), services.Service{Name: "db", Time: exponential(7 * ms), Errors: 0.02}).slow(0, 1.0001)
	tr.quick = true
	atOnce := 0
	for tr.seed = range seedCount() / 2 {
		list := findings.Analyze(tr.run()).Measures()
		require.Equal(t, 1.0, named(t, list, findings.RecoveredName).Value, "seed %d", tr.seed)
		if named(t, list, findings.RecoveryName).Value == 0 {
			atOnce++
		}
	}
	t.Logf("%d of %d recover at once", atOnce, seedCount()/2)
	require.GreaterOrEqual(t, float64(atOnce), 0.9*float64(seedCount()/2))
}

func TestWhichMeasuresExistDependsOnTheSystemAlone(t *testing.T) {
	names := func(list []result.Measure) (names []string) {
		for _, m := range list {
			names = append(names, m.Name)
		}
		return names
	}
	require.Equal(t, names(findings.Analyze(hung().run()).Measures()), names(findings.Analyze(tiers().run()).MeasuresUnderFaults()))
}

func TestADeadServiceDoesNotLookFlawless(t *testing.T) {
	r := tiers().with(sim.Crash{Node: 2}).run()
	require.InDelta(t, 30.0/40, named(t, findings.Analyze(r).Measures(), "db: failed attempts").Value, 0.03)
	row := findings.Analyze(r).Table().Rows[2]
	require.Regexp(t, `callers: 7\d % crashed`, row[len(row)-1].Text)
}
