package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

func TestRunMinimizesWithoutReadingTheSwarmSection(t *testing.T) {
	inEmptyDir(t)
	// A hunt would reject this swarm section, whose crash is after the end.
	const source = "{protocol: pingpong, nodes: 2, network: {loss: 1}, duration: 3s, swarm: {faults: [[{kind: crash, nodes: [1], at: 4s}], []]}}"
	require.NoError(t, os.WriteFile("lost.yaml", []byte(source), 0o644))
	code, _, errs := lightcone(t, "run", "lost.yaml")
	require.Equal(t, cli.ExitCode(sim.Liveness), code)
	require.NotContains(t, errs, "not minimized")
	require.FileExists(t, "out/lost-1/minimized.json")
}

func TestRunReportsAFailureThatDoesNotRepeat(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("careless.yaml", []byte("{protocol: careless, nodes: 3, duration: 1s}"), 0o644))
	count := nondeterminisms["a counter that outlives the run"]()
	c, err := scenario.NewCatalog([]declare.Protocol{carelessProtocol(func(env *sim.Env) {
		env.Send(1, "bad")
		count(env)
	})}, nil)
	require.NoError(t, err)
	var out strings.Builder
	require.Equal(t, exitNondeterminism, Run(c, []string{"run", "careless.yaml"}, &out, &out), out.String())
	require.Contains(t, out.String(), "two runs of seed 1 differ")
}
