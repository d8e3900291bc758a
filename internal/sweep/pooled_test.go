package sweep

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sweepspec"
	"lightcone/internal/testkit/long"
)

// Runs of 100 s see at most a couple of mistakes by the failure detector. Its accuracy is .98612 for any run length
// (Chen, Toueg and Aguilera 2002, theorem 5).
func TestAccuracyOfShortRuns(t *testing.T) {
	long.Only(t, "a sweep with many seeds")
	w := swept(t, `protocol: detector
params: {algorithm: nfd-s, pairs: star, interval: 1s, delta: 1500ms}
nodes: 2
duration: 100s
network: {latency: exponential(mean=500ms), loss: 0.05}
seeds: 3000
measure: [query accuracy]
`, Options{})
	e := w.Table.Cell(0, 0).Mean
	require.True(t, e.Low < 0.98612 && 0.98612 < e.High, "%+v", e)
	require.Less(t, e.High-e.Low, 0.002)
}

// A node fails once an hour on average, and each run lasts an hour. Averaging only the runs with a failure gives a mean
// time to failure of 2,800 s.
func TestTimeToFailureOfShortRuns(t *testing.T) {
	w := swept(t, `protocol: idle
nodes: 1
duration: 1h
faults: [{kind: crash, node: 0, up: exponential(mean=3600s), down: exponential(mean=60s)}]
availability: {works: n0, probes: 0.01/s}
seeds: 1500
measure: [mean time to failure, mean time to repair]
expect:
  - {measure: mean time to failure, value: 3600}
  - {measure: mean time to repair, value: 60}
`, Options{})
	require.Equal(t, []sweepspec.Finding{sweepspec.Agreed, sweepspec.Agreed}, expectedFindings(w))
	e := w.Expectations[0].Value
	require.Equal(t, 1500, e.N, "runs without a failure count for their time")
	require.True(t, e.Low < 3600 && 3600 < e.High, "%+v", e)
}

// The stopping rule for a ratio uses the ratio of sums, which includes the runs without an event.
func TestSequentialStopOfARatio(t *testing.T) {
	s := stopping(t, "precision: 30%, at-least: 10")
	var records [][]byte
	for i := range 40 {
		failures, value := i%2, "null"
		if failures > 0 {
			value = "100"
		}
		records = append(records, fmt.Appendf(nil, `{"seed":%d,"values":[{"name":"x","unit":"s","value":%s,"part":100,"whole":%d}]}`, i+1, value, failures))
	}
	require.Equal(t, 15, s.need(0, records[:10]), "the values alone are all the same")
	require.Equal(t, 60, s.need(0, records[:40]), "known to 2.02 * 0.5/sqrt(39)/0.5 = 32 %")
}
