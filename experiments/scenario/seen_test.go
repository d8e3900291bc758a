package scenario

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
)

// A paused client sends its requests late. Their latency counts from when they were due, and the client also sends the
// requests that became due during the pause.
func TestLatencyRunsFromWhenAnOperationWasDue(t *testing.T) {
	const text = `protocol: kv
nodes: 1
duration: 10s
network: {latency: 5ms}
clients: {count: 1, timeout: 5s, workload: {loop: open, arrivals: constant, rate: 10/s, mix: {get: 1}}}
`
	calm := executed(t, planned(t, text))
	held := executed(t, planned(t, text, "faults=[{kind: pause, node: 1, at: 2s, for: 3s}]"))
	require.Equal(t, 10.0, measureNamed(t, calm, meter.MaximumName).Value)
	require.InDelta(t, 3010, measureNamed(t, held, meter.MaximumName).Value, 100, "due within 100 ms of the pause")
	require.Equal(t, measureNamed(t, calm, meter.AskedName).Value, measureNamed(t, held, meter.AskedName).Value)
	require.InDelta(t, 10+0.3*1500, measureNamed(t, held, meter.MeanName).Value, 50, "three in ten wait, for 1.5 s on average")
}

// A dead server counts as unavailable, however long the clients' timeouts are.
func TestPatientClientsOfADeadServer(t *testing.T) {
	const text = `protocol: kv
nodes: 1
duration: 60s
network: {latency: 1ms}
clients: {count: 1, timeout: 5m, workload: {think: 10ms, mix: {get: 1}}}
`
	dead := executed(t, planned(t, text, "faults=[{kind: crash, node: 0, at: 10s}]"))
	require.InDelta(t, 1.0/6, measureNamed(t, dead, meter.ServedName).Value, 0.001)
	longest := measureNamed(t, dead, meter.MaximumName)
	require.True(t, longest.Above)
	require.InDelta(t, 50_000+60_000, longest.Value, 20, "followed for as long again as the run")
	answered := measureNamed(t, dead, meter.OKName).Value
	require.Equal(t, answered/(answered+1), measureNamed(t, dead, meter.AvailabilityName).Value)
	dead = executed(t, planned(t, text, "faults=[{kind: crash, node: 0, at: 10s}]", "warm-up=20s"))
	require.Zero(t, measureNamed(t, dead, meter.ServedName).Value)
	require.Contains(t, dead.Notes()[2], "1 operation from the warm-up got no response")
	well := executed(t, planned(t, text))
	require.Equal(t, 1.0, measureNamed(t, well, meter.ServedName).Value)
	require.Empty(t, well.Notes())
}
