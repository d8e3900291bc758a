package backoffcontention

import (
	"context"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/scenariotest"
)

var (
	study   = New(studies.Declare("backoff-contention", "", studies.Text("backoff-contention")))
	catalog = scenariotest.Catalog(study)
)

// The study applies the model only to scenarios that it fully covers.
func TestContentionIsNotVacuous(t *testing.T) {
	expected := func(sets ...string) []sweepspec.Expectation {
		s, err := sweep.New(catalog, "backoff-contention", sweep.Options{Set: sets})
		require.NoError(t, err)
		list, err := study.(sweep.Study).Expect(s, s.Point(0))
		require.NoError(t, err)
		return list
	}
	few := []string{"vary={nodes: [6]}", "plot=null", "baseline=null"}
	plain := expected(few...)
	require.Len(t, plain, 2)
	require.Equal(t, "calls", plain[1].Measure)
	require.InDelta(t, 14.3, plain[1].Expected, 0.5, "five clients in full jitter; in step they would make 15")
	for _, set := range []string{"network.loss=0.01", "params.bug=no-check", "duration=10ms", "network.duplicate=0.1", "clocks.drift=50ppm", "until=a write is refused",
		"faults=[{kind: pause, node: 1, at: 1ms, for: 1s}]"} {
		require.Empty(t, expected(append(few, set)...), set)
	}
	slow := expected(append(few, "params.policy=exponential", "params.base=50ms")...)
	require.Greater(t, slow[0].Expected, 3*plain[0].Expected)
	require.False(t, math.IsNaN(slow[0].Error))

	known := expected("vary={nodes: [21]}", "plot=null", "baseline=null")
	require.Equal(t, 1002.0, known[0].Expected)
	other := expected("vary={nodes: [21]}", "plot=null", "baseline=null", "params.cap=20ms")
	require.NotEqual(t, known[1].Source, other[1].Source, "what is known is known of the blog's settings")
}

// The plot of calls averages the available runs. If no point has a hundred clients, it shows the point with the most.
func TestCallsOfFewRuns(t *testing.T) {
	s, err := sweep.New(catalog, "backoff-contention", sweep.Options{Seeds: "2", Set: []string{"vary={params.policy: [none, full-jitter], nodes: [3, 6]}", "plot=null", "baseline=null"}})
	require.NoError(t, err)
	r := swept(t, s)
	points, err := contended(r)
	require.NoError(t, err)
	require.Equal(t, []int{1, 3}, points, "of five clients, not of two")
	for _, p := range points {
		c, err := callTimes(r, p)
		require.NoError(t, err)
		require.Equal(t, 2, c.runs)
		sum := 0.0
		for _, step := range c.steps {
			sum += step.Y
		}
		m, err := r.Table.Measure(callsName)
		require.NoError(t, err)
		v := r.Table.Values(p, m)
		require.InDelta(t, (v[0]+v[1])/2, sum, 1e-9, "all calls of five clients are in the first five seconds")
	}
}

// swept executes the runs of a sweep.
func swept(t testing.TB, s *sweep.Sweep) *sweep.Swept {
	t.Helper()
	records, err := batch.Run(context.Background(), t.TempDir(), s.Task(), batch.Options{})
	require.NoError(t, err)
	w, err := s.Results(records)
	require.NoError(t, err)
	return w
}
