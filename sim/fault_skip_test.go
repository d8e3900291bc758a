package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// burster runs five handlers at one instant: a timer, and then four messages to itself. Each writes its number twice.
type burster struct{}

func (burster) Init(env *sim.Env)             { env.After(time.Second, nil) }
func (b burster) Timeout(env *sim.Env, _ any) { b.Receive(env, 0, 0) }

func (burster) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	number := m.(int)
	env.Persist("begun", number)
	env.Persist("done", number)
	if number < 4 {
		env.Send(0, number+1)
	}
}

func TestCrashDuringSkipsHandlers(t *testing.T) {
	for text, interrupted := range map[string]int{
		"crash n0 after effect 1":                0,
		"crash n0 after effect 1 skipping 1":     1,
		"crash n0 after effect 1 skipping 4":     4,
		"crash n0 after effect 1 own":            1,
		"crash n0 after effect 1 own skipping 2": 3,
	} {
		crash, _ := actions.Parse(text)
		require.Equal(t, text, crash.String())
		w, err := sim.New(sim.Config{
			Nodes:  1,
			New:    func(sim.NodeID) sim.Process { return burster{} },
			Faults: []sim.Fault{sim.Schedule{{Time: 1, Action: crash}}},
		})
		require.NoError(t, err)
		w.Steps(100)
		v := w.View()
		begun, _ := v.Durable(0, "begun")
		done, _ := v.Durable(0, "done")
		require.False(t, v.Up(0), text)
		require.Equal(t, interrupted, begun, text)
		require.NotEqual(t, interrupted, done, text)
	}
}
