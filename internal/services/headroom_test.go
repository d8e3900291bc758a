package services_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
)

// fromFile runs a scenario from testdata/claims, and also returns its findings.
func fromFile(t *testing.T, name string, how scenario.Execution, sets ...string) (*scenario.Outcome, string) {
	t.Helper()
	s, _, err := catalog.Open("testdata/claims/"+name+".yaml", sets...)
	require.NoError(t, err)
	o := run(t, s, how)
	return o, strings.Join(o.Account.Findings, " ")
}

func TestAPoolThatWaitsIsTheBottleneck(t *testing.T) {
	o, text := fromFile(t, "bottleneck-pool", scenario.Execution{})
	require.Contains(t, text, "The bottleneck is web")
	require.InEpsilon(t, 10/0.083, valueOf(o, "capacity"), 0.03)
	require.InDelta(t, 2.3, valueOf(o, "headroom"), 0.05)
	require.Equal(t, []float64{1, 0}, []float64{valueOf(o, "web: bottleneck"), valueOf(o, "db: bottleneck")})
}

func TestAmplificationDoesNotDependOnTheDuration(t *testing.T) {
	for _, duration := range []string{"20s", "300s", "3000s"} {
		o, _ := fromFile(t, "amplification-by-duration", scenario.Execution{Lean: true}, "duration="+duration)
		require.InEpsilon(t, 3*3*3, valueOf(o, "load amplification"), 0.03, duration)
	}
}

func TestACacheHoldsItsWorkerOnRequest(t *testing.T) {
	o, _ := fromFile(t, "cache-frees-workers", scenario.Execution{Lean: true}, "services.app.async=false")
	require.InEpsilon(t, 1/0.102, valueOf(o, "throughput"), 0.01)
	o, _ = fromFile(t, "cache-frees-workers", scenario.Execution{Lean: true})
	require.InEpsilon(t, 100, valueOf(o, "throughput"), 0.07)
}

func TestFlappingHealthChecksAreNamed(t *testing.T) {
	for _, duration := range long.Size([]string{"120s"}, []string{"60s", "90s", "120s", "200s"}) {
		o, text := fromFile(t, "health-flapping", scenario.Execution{}, "duration="+duration)
		require.Zero(t, valueOf(o, "recovered"), duration)
		require.Contains(t, text, "has not recovered by the end: the health checks of api are flapping")
	}
}

func TestAStuckBreakerIsNamed(t *testing.T) {
	o, text := fromFile(t, "breaker-stuck", scenario.Execution{})
	require.Contains(t, text, "the breaker from web to db stays half-open, because its probe has no timeout")
	require.Equal(t, 1.0, valueOf(o, "db: breakers stuck half-open"))
	o, _ = fromFile(t, "breaker-stuck", scenario.Execution{Lean: true}, "services.web.calls[db].timeout=100ms")
	require.Equal(t, []float64{1, 0}, []float64{valueOf(o, "recovered"), valueOf(o, "db: breakers stuck half-open")})
}

func TestCapacityByFormula(t *testing.T) {
	long.Only(t, "a load test for each case")
	const exp = "time: exponential(mean=10ms)"
	for name, c := range map[string]struct {
		list, bottleneck string
		capacity, peak   float64
		sets             []string
	}{
		"M/M/4":     {"a: {workers: 4, " + exp + "}", "a", 400, 50, nil},
		"overload":  {"a: {time: 40ms}", "a", 25, 50, nil},
		"surge":     {"a: {time: 10ms}", "a", 100, 200, []string{"clients.surges=[{at: 5s, for: 2s, factor: 4}]"}},
		"consumers": {"q: {messages: {}, calls: [a]}, a: {workers: 2, time: 2ms}", "a", 2 / 0.004, 50, nil}, // with the round trip
		"fan-out":   {"a: {async: true, calls: [{to: b, times: 4}]}, b: {workers: 8, time: 10ms}", "b", 200, 50, nil},
		"hot shard": {"a: {store: true, instances: 4, time: 10ms}", "a", 100, 50, []string{"clients.workload.keys.count=1"}},
		// Erlang's loss formula gives 1 % for 4.46 erlangs on ten servers.
		"no queue": {"a: {workers: 10, queue: 0, " + exp + "}", "a", 446, 50, nil},
		// An M/M/1 queue takes longer than T with probability exp(-(mu - lambda) T).
		"timeouts":     {"a: {" + exp + "}", "a", 100 - math.Log(100)/0.198, 50, []string{"clients.timeout=200ms"}},
		"autoscaling":  {"a: {time: 10ms, scale: {max: 5}}", "a", 500, 50, nil},
		"slow for now": {"a: {time: 5ms}", "a", 200, 50, []string{"faults=[{kind: slow, service: a, factor: 8, at: 5s, for: 1s}]"}},
		"slow to stay": {"a: {time: 5ms}", "a", 25, 50, []string{"faults=[{kind: slow, service: a, factor: 8, at: 5s}]"}},
		"closed loop":  {"a: {time: 10ms}", "a", 100, 25, []string{"clients.workload={think: 28ms}"}},
		"own load":     {"a: {time: 10ms, own: 40ms}", "a", 75, 50, nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := run(t, read(t, "services: {"+c.list+"}\nduration: 60s\nclients: {workload: {loop: open, rate: 50/s}}", c.sets...), scenario.Execution{})
			require.InEpsilon(t, c.capacity, valueOf(o, "capacity"), 0.1)
			require.InEpsilon(t, c.capacity/c.peak, valueOf(o, "headroom"), 0.12)
			require.Equal(t, 1.0, valueOf(o, c.bottleneck+": bottleneck"))
		})
	}
}

func TestASweepRunsTheLoadTestOnlyOnRequest(t *testing.T) {
	o, _ := fromFile(t, "bottleneck-pool", scenario.Execution{Lean: true})
	require.False(t, o.Has("headroom"))
}

func TestAnAnswerThatLacksAShardIsDegraded(t *testing.T) {
	const oneDown = "faults=[{kind: crash, node: b/0, at: 0s}]"
	for list, want := range map[string]float64{
		"a: {calls: [{to: b, each: true}]}, b: {instances: 3, health: {every: 100ms}}": 1,
		"a: {calls: [{to: b, each: true, need: 2}]}, b: {instances: 3, store: true}":   1,
		"a: {calls: [{to: b, each: true, need: 2}]}, b: {instances: 3}":                0,
		"a: {calls: [b]}, b: {instances: 3, health: {every: 100ms}}":                   0,
	} {
		require.Equal(t, want, valueOf(together(t, list, "warm-up=1s", oneDown), "degraded answers"), list)
	}
}

func TestFaultsOfInstancesThatNeverRanDoNotCount(t *testing.T) {
	const group = "a: {time: 1ms, scale: {min: 2, max: 50}}"
	o := together(t, group, "faults=[{kind: crash, service: a, at: 1s, for: 1s}, {kind: crash, node: a/40, at: 3s}]")
	require.Equal(t, []float64{2, 1}, []float64{valueOf(o, "faults"), valueOf(o, "recovered")})
	require.NotContains(t, strings.Join(o.Account.Findings, " "), "lasts to the end")
}

func TestSelfChecksAreShownOnlyIfTheyFail(t *testing.T) {
	require.Empty(t, together(t, "a: {}").ShownVerdicts())
	o := together(t, "a: {time: 100ms, queue: {order: codel}}", "params.bug=lost-request")
	require.True(t, slices.ContainsFunc(o.ShownVerdicts(), func(v result.Verdict) bool { return scenario.Failed(v.Verdict) }))
}
