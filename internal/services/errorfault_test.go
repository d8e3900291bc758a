package services_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
)

func TestABadDeployIsExplained(t *testing.T) {
	o, text := fromFile(t, "errors-fault", scenario.Execution{})
	require.Contains(t, text, "at 10 s api/0 starts to return errors")
	require.Contains(t, text, "originated at api")
	require.Equal(t, []float64{1, 1}, []float64{valueOf(o, "faults"), valueOf(o, "recovered")})
	require.InDelta(t, 3000.0/4/3, valueOf(o, "api: failures caused"), 4*math.Sqrt(1000)/4)
	_, text = fromFile(t, "errors-fault", scenario.Execution{}, "faults[0].p=25%")
	require.Contains(t, text, "api/0 starts to return errors for 25 % of requests")
}

// One of four instances returns errors for a third of the run.
func TestErrorFaultsByFormula(t *testing.T) {
	const random, twice = "services.api.balancer=random", "clients.retry={policy: fixed, base: 1ms, attempts: 2}"
	for name, c := range map[string]struct {
		fails float64 // the share of all operations
		sets  []string
	}{
		"p is 1 by default":  {1.0 / 12, []string{"faults[0].p=null"}},
		"half":               {0.5 / 12, []string{"faults[0].p=0.5"}},
		"own errors too":     {0.1 + 0.9*0.5/12, []string{"faults[0].p=0.5", "services.api.errors=10%"}},
		"health checks pass": {1.0 / 12, []string{"services.api.health={every: 100ms}"}},
		"retries":            {1.0 / 16 / 3, []string{random, twice}},
		"retries that avoid": {0, []string{random, twice, "clients.retry.avoid=true", "clients.retry.reselect=100"}},
		"timeouts":           {1 - (1-math.Exp(-2))*(1-1.0/12), []string{"services.api.time=exponential(mean=5ms)", "clients.timeout=12ms"}},
		"a zone":             {1.0 / 6, []string{"services.api.zones=[a, b]", "faults=[{kind: errors, zone: a, at: 10s, for: 10s}]"}},
		"periodic":           {0.1, []string{"faults=[{kind: errors, every: 100ms, for: 10ms}]"}},
		"random":             {0.1, []string{"faults=[{kind: errors, up: exponential(mean=9ms), down: 1ms}]"}},
		"healed":             {0.5 / 12, []string{"faults=[{kind: errors, node: api/0, at: 10s}, {kind: heal, at: 15s}]"}},
		"within a budget":    {1.0 / 6, []string{"faults[0].instance=null", "budget={f: 2}"}},
	} {
		o, _ := fromFile(t, "errors-fault", scenario.Execution{Lean: true}, c.sets...)
		require.InDelta(t, c.fails, 1-valueOf(o, "availability"), 4*math.Sqrt(c.fails*(1-c.fails)/3000)+0.001, name)
	}
}

func TestErrorFaultsNeedAProbabilityAboveZero(t *testing.T) {
	_, _, err := catalog.Open("testdata/claims/errors-fault.yaml", "faults[0].p=0")
	require.ErrorContains(t, err, "want more than 0")
}

// A quarter of the first attempts fail and are retried, so 6,400 attempts per second allow fewer operations.
func TestHeadroomWithALastingErrorFault(t *testing.T) {
	o, text := fromFile(t, "errors-fault", scenario.Execution{}, "faults[0].for=null", "services.api.balancer=random",
		"clients.retry={policy: fixed, base: 1ms, attempts: 2}")
	require.Contains(t, text, "With the faults that are still active at the end")
	require.InEpsilon(t, 4*8/0.005/1.25, valueOf(o, "capacity"), 0.1, "the load test brackets the limit within 10 %")
}
