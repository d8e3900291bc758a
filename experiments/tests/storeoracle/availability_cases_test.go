package storeoracle

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/metrics"
)

// Each fault lasts for the second half of the run.
func TestAvailabilityOfQuorumStores(t *testing.T) {
	const common = "duration: 4s\nnetwork: {latency: 1ms}\n"
	const (
		manyKeys  = "clients: {count: 3, timeout: 20ms, workload: {loop: open, rate: 20/s, keys: {count: 7}}}\n"
		oneKey    = "clients: {count: 3, timeout: 20ms, workload: {loop: open, rate: 20/s, keys: {count: 1}}}\n"
		onlyGets  = "clients: {count: 3, workload: {loop: open, rate: 20/s, mix: {get: 1}}}\n"
		fullDisks = "faults: [{kind: disk-full, nodes: [0, 1], at: 2s, for: 1h}]\n"
	)
	crash := func(nodes string) string { return "faults: [{kind: stop, nodes: [" + nodes + "], at: 2s}]\n" }
	for _, c := range []struct {
		name, text          string
		byTime, byOperation float64 // during the fault
	}{
		{"one of three random pairs avoids a server",
			"protocol: quorum\nnodes: 3\nparams: {narrow: true}\n" + manyKeys + crash("0"), 0, 1.0 / 3},
		{"the second stand-in is too late for the writes of one range",
			"protocol: quorum\nnodes: 7\nparams: {sloppy: true, hand-off: 600ms, write: 3}\n" + crash("0, 3"), 0, 1 - 0.5/7},
		{"the second stand-in is in time",
			"protocol: quorum\nnodes: 7\nparams: {sloppy: true, hand-off: 400ms, write: 3}\n" + crash("0, 3"), 1, 1},
		{"a server that is nobody's home",
			"protocol: abd\nnodes: 5\nparams: {home: true}\n" + manyKeys + crash("4"), 1, 1},
		{"the home of one of three clients",
			"protocol: abd\nnodes: 5\nparams: {home: true}\n" + manyKeys + crash("2"), 0, 1 - 0.5/3},
		{"reads wait for writes to full disks", "protocol: quorum\nnodes: 3\n" + oneKey + fullDisks, 0, 0},
		{"full disks serve reads while nobody writes", "protocol: quorum\nnodes: 3\n" + onlyGets + fullDisks, 1, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := catalog.Read("case.yaml", []byte(common+c.text))
			require.NoError(t, err)
			plan, err := s.Plan(1)
			require.NoError(t, err)
			o, err := plan.Execute(scenario.Execution{})
			require.NoError(t, err)
			got := map[string]float64{}
			for _, m := range o.Measures {
				got[m.Name] = float64(m.Value)
			}
			require.InDelta(t, (1+c.byTime)/2, got[metrics.ByTime], 0.001)
			require.InDelta(t, (1+c.byOperation)/2, got[metrics.ByOperation], 0.015)
		})
	}
}

func TestNoCountOfServersDescribesRandomQuorums(t *testing.T) {
	diagram := func(narrow string) string {
		const text = "protocol: quorum\nnodes: 3\nduration: 1h\nfaults: [{kind: crash, up: exponential(mean=1h), down: 1m}]\n"
		s, err := catalog.Read("case.yaml", []byte(text), "params.narrow="+narrow)
		require.NoError(t, err)
		return s.FailureDiagram()
	}
	require.NotEmpty(t, diagram("false"))
	require.Empty(t, diagram("true"))
}
