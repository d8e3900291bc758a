package tests

import (
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
)

func runOfSystem(t *testing.T, name string, sets ...string) *scenario.Outcome {
	t.Helper()
	s, study, err := experiments.Catalog().Open(name, sets...)
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Study: study, Lean: true})
	require.NoError(t, err)
	return o
}

// isSystem reports whether a study is about a system of services.
func isSystem(name string) bool {
	_, err := os.Stat("../studies/services/" + name)
	return err == nil
}

func TestOneRunOfEachSystemHasItsExpectation(t *testing.T) {
	long.Only(t, "runs every system")
	systems := slices.DeleteFunc(studies.Names(), func(name string) bool { return !isSystem(name) })
	require.NotEmpty(t, systems)
	for _, name := range systems {
		measures := runOfSystem(t, name).Measures
		require.True(t, slices.ContainsFunc(measures, func(m result.Measure) bool { return !math.IsNaN(m.Expected) }), name)
		for _, m := range measures {
			require.NotEqual(t, result.Differs, result.Agree(m), "%s: %+v", name, m)
		}
	}
}

func TestOneRunExpectsWhatItsPointDoes(t *testing.T) {
	waiting := func(set string) float64 {
		return scenariotest.MeasureNamed(t, runOfSystem(t, "queues", "duration=6s", set), "server: waiting").Expected
	}
	require.InEpsilon(t, 10*0.8/(1-0.8), waiting("clients.workload.rate=80/s"), 1e-9)
	require.InEpsilon(t, 0.06*(100+100.0/12)/2/(1-0.6), waiting("services.server.time=uniform(5ms, 15ms)"), 1e-9)
	require.InEpsilon(t, 10*0.7/(1-0.7), waiting("clients.workload.rate=70/s"), 1e-9)
	require.True(t, math.IsNaN(waiting("services.server.workers=2")), "no case has two workers")
	require.True(t, math.IsNaN(waiting("clients.workload.rate=120/s")), "there is no steady state")
}

// The case without retries removes a key. It must also do so when it is selected by name.
func TestSweepSaysWhyRetriesNeverRecover(t *testing.T) {
	summary := func(sets ...string) *sweep.Summary {
		s, err := sweep.New(experiments.Catalog(), "retry-policies", sweep.Options{Set: sets, Seeds: "2", Vary: []string{"policy=no retry,at once"}})
		require.NoError(t, err)
		return swept(t, s).Summary(nil)
	}
	s := summary()
	require.Contains(t, s.Findings, "No recovery: policy=at once in 2 of 2 runs.")
	require.Regexp(t, "^The cause, with policy=at once and seed 1: .*4 attempts", s.Findings[len(s.Findings)-1])
	require.Equal(t, []string{"policy", "recovered (%)", "load amplification", "time to recover (s)", "failed operations"}, s.Overview[0])
	require.Equal(t, []string{"no retry", "100", "1"}, s.Overview[1][:3])
	require.Equal(t, "> 45", s.Overview[2][3])
	require.NotContains(t, strings.Join(summary("faults[0].for=null").Findings, " "), "No recovery")
}
