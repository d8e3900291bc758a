package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

const threeRegisters = `
name: lies
protocol: abd
nodes: 3
duration: 2s
clients: {count: 2, timeout: 200ms, workload: {think: 5ms, keys: {count: 1}, mix: {get: 1, put: 1}}}
checks: [linearizable]
`

// Registers that tolerate a crash fail the scenario's own check when a node lies.
func TestALiarInAScenario(t *testing.T) {
	verdict := func(faults string) sim.Verdict {
		s, err := experiments.Catalog().Read("lies.yaml", []byte(threeRegisters+"faults: [{"+faults+"}]\n"))
		require.NoError(t, err)
		p, err := s.Plan(1)
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Strict: true})
		require.NoError(t, err)
		return scenariotest.VerdictNamed(t, o, "linearizable").Verdict
	}
	require.Equal(t, sim.Pass, verdict("kind: crash, at: 100ms, node: 2"))
	require.Equal(t, sim.Pass, verdict("kind: lie, at: 100ms, node: 2, how: silent"), "no worse than a crash")
	require.Equal(t, sim.Violation, verdict("kind: lie, at: 100ms, for: 1s, node: 2, how: corrupt"))
	require.Equal(t, sim.Violation, verdict("kind: lie, node: 2, how: twofaced, up: exponential(mean=200ms), down: exponential(mean=500ms)"))
}

func TestLiesAreChecked(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{threeRegisters + "faults: [{kind: lie, at: 0s, node: 2}]\n", "the kind of lie, such as corrupt"},
		{threeRegisters + "faults: [{kind: lie, at: 0s, node: 2, how: loudly}]\n", "silent"},
		{threeRegisters + "faults: [{kind: lie, at: 0s, node: 7, how: silent}]\n", "7"},
		{threeRegisters + "faults: [{kind: lie, at: 0s, how: silent}]\n", "the target node"},
		{threeRegisters + "faults: [{kind: lie, node: 2, how: silent}]\n", "a start time"},
		{threeRegisters + "faults: [{kind: crash, at: 0s, node: 2, how: silent}]\n", "the key how with kind crash"},
		{"name: x\nprotocol: pingpong\nnodes: 2\nfaults: [{kind: lie, at: 0s, node: 1, how: corrupt}]\n", "the messages of pingpong do not define how to falsify them"},
	} {
		_, err := experiments.Catalog().Read("lies.yaml", []byte(c.text))
		require.ErrorContains(t, err, c.want)
	}
}
