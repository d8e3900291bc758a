package hunttest

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// scribbler changes a message after it has sent it, which only strict mode detects.
type scribbler struct{}

func (scribbler) Init(env *sim.Env) {
	message := []int{1}
	env.Send(1, message)
	message[0]++
}

func (scribbler) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (scribbler) Timeout(*sim.Env, any)                     {}

func TestKeptReproIsReplayedInStrictMode(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("LIGHTCONE_KEEP", "true")
	t.Setenv("LIGHTCONE_RUNS", "1")
	require.NoError(t, os.WriteFile("notes.yaml", []byte("{protocol: scribbler, nodes: 2, duration: 1s}"), 0o644))
	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: func(sim.NodeID) sim.Process { return scribbler{} }}, nil
	}
	run := func() string {
		l := &listening{TB: t}
		Run(l, "notes.yaml", declare.Of(struct{}{}, build, declare.Protocol{Name: "scribbler"}))
		return l.errors
	}
	require.Contains(t, run(), "kept: ")
	require.Regexp(t, `^testdata.repros.notes-seed-1.json: panic of run: .*changed after it was sent`, run())
}
