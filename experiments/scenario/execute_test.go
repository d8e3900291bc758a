package scenario

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/sim"
	"lightcone/sim/trace"
)

const lossyScenario = chatter + `network: {latency: "exponential(mean=20ms)", loss: 0.1, duplicate: 0.1}
clocks: {offset: "uniform(-5ms, 5ms)", drift: "uniform(-50ppm, 50ppm)"}
faults:
- {kind: crash, nodes: [1, 2], up: exponential(mean=500ms), down: exponential(mean=50ms)}
- {kind: partition, up: exponential(mean=500ms), down: exponential(mean=100ms)}
`

// Observing, recording and strict checking do not change a run, and a run is the same each time.
func TestExecuteIsDeterministic(t *testing.T) {
	var digests []uint64
	for _, x := range []Execution{{}, {}, {Record: true}, {Strict: true}, {Record: true, Strict: true}} {
		o, err := planned(t, lossyScenario).Execute(x)
		require.NoError(t, err)
		require.Equal(t, sim.Pass, o.Result.Verdict, "%v", o.Result.Err)
		digests = append(digests, o.Result.Digest)
	}
	for _, d := range digests {
		require.Equal(t, digests[0], d)
	}
	other, err := planned(t, lossyScenario).Scenario.Plan(2)
	require.NoError(t, err)
	require.NotEqual(t, digests[0], executed(t, other).Result.Digest)
}

func TestVerdictsOfBadRuns(t *testing.T) {
	pingpong := "protocol: pingpong\nnodes: 2\nduration: 1s\nnetwork: {loss: 1}\n"
	o := executed(t, planned(t, pingpong))
	require.Equal(t, sim.Liveness, o.Verdict())
	require.Equal(t, "n0 finished 0 of 10 rounds", verdictNamed(t, o, "all rounds are played").Detail)

	o = executed(t, planned(t, pingpong, "limits.events=3"))
	require.Equal(t, sim.LimitReached, o.Verdict())
	require.Regexp(t, `^3 events, at 200ms, event \d+$`, verdictNamed(t, o, "run").Detail)
}

// If two runs differ in one message, their digest trails diverge at the same point as their traces.
func TestTrailFindsTheFirstDifference(t *testing.T) {
	a := executed(t, planned(t, lossyScenario))
	for _, k := range []uint64{1, 5, 20} {
		p := planned(t, lossyScenario)
		p.Config.Drop = []sim.MessageName{{From: 0, To: 3, K: k}}
		b := executed(t, p)
		d := trace.Diverge(withoutDigest(a), withoutDigest(b))
		require.NotNil(t, d)
		first, last, ok := a.Trail.Part(b.Trail)
		require.True(t, ok)
		require.LessOrEqual(t, first, d.Event)
		require.Equal(t, uint64(1), a.Trail.Every, "short runs are followed record by record")
		require.Equal(t, last, first)
		require.Equal(t, d.Event, first)
	}
	_, _, ok := a.Trail.Part(executed(t, planned(t, lossyScenario)).Trail)
	require.False(t, ok)
}

func withoutDigest(o *Outcome) *trace.Trace {
	t := *o.Trace
	t.Header.Digest = ""
	return &t
}

func TestAgree(t *testing.T) {
	nan := math.NaN()
	for _, c := range []struct {
		m    result.Measure
		want result.Agreement
	}{
		{result.Measure{Value: 1, Low: 0, High: 2, Expected: 2}, result.Agrees},
		{result.Measure{Value: 1, Low: 0, High: 2, Expected: 2.1}, result.Differs},
		{result.Measure{Value: 1, Low: 0, High: 2, Expected: -0.1}, result.Differs},
		{result.Measure{Value: 1, Low: 0, High: 2, Expected: nan}, result.Unknown},
		{result.Measure{Value: 1, Low: nan, High: nan, Expected: 1}, result.Unknown},
		{result.Measure{Value: nan, Low: 0, High: 2, Expected: 1}, result.Unknown},
	} {
		require.Equal(t, c.want, result.Agree(c.m), "%+v", c.m)
	}
}
