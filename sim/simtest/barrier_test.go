package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/sim"
	"lightcone/sim/explore"
)

type (
	Save  struct{}
	Saved struct{}
)

// saveClient is n0. It sends its request twice.
type saveClient struct{ acknowledged bool }

func (c *saveClient) Init(env *sim.Env) {
	env.Send(1, Save{})
	env.After(time.Millisecond, "repeat")
}

func (c *saveClient) Timeout(env *sim.Env, _ any)               { env.Send(1, Save{}) }
func (c *saveClient) Receive(*sim.Env, sim.NodeID, sim.Message) { c.acknowledged = true }

// saveServer is n1. It writes only the first copy of the request, and acknowledges every copy.
type saveServer struct {
	barrier bool
	saved   bool
}

func (s *saveServer) Init(env *sim.Env)     { _, s.saved = env.Recall("saved") }
func (s *saveServer) Timeout(*sim.Env, any) {}

func (s *saveServer) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	if !s.saved {
		s.saved = true
		env.Persist("saved", true)
	}
	if s.barrier {
		env.Barrier()
	}
	env.Send(from, Saved{})
}

func repeatedSave(barrier bool) sim.Config {
	return sim.Config{
		Nodes: 2,
		New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return &saveClient{}
			}
			return &saveServer{barrier: barrier}
		},
		Disk: sim.LatentDisk{Min: 2 * time.Millisecond, Max: 5 * time.Millisecond},
		Properties: []sim.Property{{Name: "acknowledged writes survive", Check: func(v sim.View) error {
			client, _ := v.Process(0).(*saveClient)
			server, _ := v.Process(1).(*saveServer)
			if client != nil && server != nil && client.acknowledged && !server.saved {
				return errors.New("n1 has lost the write")
			}
			return nil
		}}},
	}
}

func TestHuntNeedsABarrierBeforeARepeatedAcknowledgment(t *testing.T) {
	o := HuntOptions{Events: 50_000}
	report, _ := huntWith(repeatedSave(false), o, harness.Request{})
	t.Log(report)
	require.Contains(t, report, "n1 has lost the write")
	require.Regexp(t, `n1 sent Saved\S* at \S+ before an earlier handler's write of "saved" was durable; .* env\.Barrier`, report)

	report, _ = huntWith(repeatedSave(true), o, harness.Request{})
	require.Empty(t, report)
}

func TestModelCheckersNeedABarrierBeforeARepeatedAcknowledgment(t *testing.T) {
	budget := explore.Budget{Crashes: 1, Duplicates: 1}
	for name, o := range map[string]explore.Options{
		"timed":     {Budget: budget},
		"untimed":   {Budget: budget, Untimed: true},
		"unreduced": {Budget: budget, Untimed: true, Unreduced: true},
	} {
		t.Run(name, func(t *testing.T) {
			broken, err := explore.Search(repeatedSave(false), o)
			require.NoError(t, err)
			require.Equal(t, sim.Violation, broken.Verdict)
			require.ErrorContains(t, broken.Err(), "n1 has lost the write")
			require.NotNil(t, broken.Run, "the engine repeats the counterexample")

			fixed, err := explore.Search(repeatedSave(true), o)
			require.NoError(t, err)
			require.NoError(t, fixed.Err())
			require.True(t, fixed.Exhaustive)
		})
	}
}
