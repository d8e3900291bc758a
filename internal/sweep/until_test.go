package sweep

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

// If the until property never holds, the "time until" metric is a lower bound.
func TestUntilWhatDoesNotComeTrue(t *testing.T) {
	w := swept(t, "protocol: raft\n"+scenariotest.Electing+"seeds: 40\nmeasure: [time until a leader is elected]\n", Options{Set: []string{"duration=260ms"}})
	c := w.Table.Cell(0, 0)
	require.True(t, c.Mean.Above)
	require.Equal(t, 40, c.N)
	require.Equal(t, 0.26, c.Max)
	require.Greater(t, c.Min, 0.15, "no timeout is shorter")
	_, failures := w.Runs()
	require.Zero(t, failures)
	for _, r := range w.Table.Rows {
		require.Equal(t, map[bool]string{true: "unseen", false: "pass"}[r.Above != nil && r.Above[0]], r.Verdict)
	}
}

// Ending a run early does not fail the properties that would have held later.
func TestUntilEndsWithoutBlame(t *testing.T) {
	s, err := scenariotest.Protocols.Read("a.yaml", []byte("protocol: lamport-mutex\nnodes: 7\nuntil: two wait at once\n"))
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	require.Equal(t, sim.Pass, scenariotest.VerdictNamed(t, o, "two wait at once").Verdict)
	require.Equal(t, sim.Unseen, scenariotest.VerdictNamed(t, o, "every request is granted").Verdict)
	require.False(t, scenario.Failed(o.Verdict()))
}

// The server is slow at first, and the clients wait for it. After the warm-up, an operation takes exactly one attempt
// and two messages of 5 ms.
const transient = `protocol: kv
nodes: 1
duration: 20s
network: {latency: 5ms}
clients: {count: 2, timeout: 40ms, retry: {policy: fixed, base: 10ms}, workload: {think: 20ms}}
faults: [{kind: slow, node: 0, at: 0s, for: 2s, factor: 35, work: 1ms}]
`

func TestWarmUpRemovesATransient(t *testing.T) {
	names := []string{meter.AttemptsPerName, meter.MessagesName, meter.MedianName, meter.TailName, meter.AvailabilityName}
	values := func(sets ...string) (list []float64) {
		o, err := scenariotest.Planned(t, transient, sets...).Execute(scenario.Execution{Lean: true})
		require.NoError(t, err)
		for _, name := range names {
			list = append(list, scenariotest.MeasureNamed(t, o, name).Value)
		}
		return append(list, scenariotest.MeasureNamed(t, o, meter.AskedName).Value)
	}
	with, without := values(), values("warm-up=3s")
	require.InDeltaSlice(t, []float64{1, 2, 10, 10, 1}, without[:5], 0.01, "the closed form; one operation may be under way at the end")
	require.InDelta(t, 2*17/0.030, without[5], 3, "one every 30 ms for each client, in 17 s")
	require.Greater(t, with[0], 1.02, "the transient is there")
	require.Greater(t, with[1], 2.02)
	_, err := scenariotest.Protocols.Read("a.yaml", []byte(transient), "warm-up=20s")
	require.ErrorContains(t, err, `want less than the scenario's duration, 20s`)
}
