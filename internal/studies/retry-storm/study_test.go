package retrystorm

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/overload"
)

var (
	study   = New(studies.Declare("retry-storm", "", studies.Text("retry-storm")))
	catalog = scenariotest.Catalog(study)
)

// The fluid model of a scenario, worked by hand. With ten tokens, four failures leave 9, 8, 7 and 6. Each is more than
// half and allows a retry, and the fifth failure leaves 5. With nine tokens, 8, 7, 6 and 5 are more than 4.5. A single
// token allows no retry.
func TestFluidOfAScenario(t *testing.T) {
	for tokens, retries := range map[string]float64{"10": 4, "9": 4, "3": 1, "1": 0} {
		s, _, err := catalog.Open("retry-storm", "clients.retry.budget={tokens: "+tokens+", ratio: 0.1}")
		require.NoError(t, err)
		f, ok := fluidOf(s)
		require.True(t, ok)
		require.InDelta(t, 70, f.Asked, 1e-9)
		f.Asked = 70
		require.Equal(t, overload.Fluid{Asked: 70, Served: 100, Attempts: 1, Timeout: 0.5, Outage: 8, Budgets: 50 * retries}, f, tokens)
	}
}

// An overload that never ends has no expected recovery time. The load is 70 operations per second against a capacity of
// 100, with four attempts and with one.
func TestRetryStormExpects(t *testing.T) {
	expect := func(policy string) []sweepspec.Expectation {
		s, err := sweep.New(catalog, "retry-storm", sweep.Options{Vary: []string{"policy=" + policy}})
		require.NoError(t, err)
		list, err := study.(sweep.Study).Expect(s, s.Point(0))
		require.NoError(t, err)
		return list
	}
	require.Empty(t, expect("at once"))
	require.Empty(t, expect("deadlines"))
	once := expect("no retry")
	require.Len(t, once, 1)
	require.InDelta(t, (70*8+70./30-50)/30+170./900+0.45, once[0].Expected, 1e-9)
}

// The fluid model is applied only to the kind of outage that it covers.
func TestFluidIsNotVacuous(t *testing.T) {
	of := func(sets ...string) bool {
		s, err := catalog.Read("retry-threshold.yaml", studies.Text("retry-threshold"), append(sets, "study=null")...)
		require.NoError(t, err)
		_, ok := fluidOf(s)
		return ok
	}
	require.True(t, of())
	require.True(t, of("clients.retry={policy: none}"))
	require.True(t, of("clients.retry.budget={tokens: 10, ratio: 0.1}"))
	for _, set := range []string{"params.queue=30", "params.discipline=lifo", "clients.propagate=true", "clients.deadline=1s", "clients.retry.budget={tokens: 1000, ratio: 0.1}", "faults[0].kind=crash", "network.loss=0.1", "network.duplicate=0.1",
		"network.latency=100ms", "network.latency=uniform(0ms, 1ms)", "until=a request waits", "params.good=1s", "clients.retry.attempts=5", "params.workers=2",
		"clients.retry={policy: full-jitter, base: 10ms, attempts: 4}", "faults=[]", "clients.workload={think: 1s}", "params.law=constant"} {
		require.False(t, of(set), set)
	}
}
