package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// announcer broadcasts to the servers when it starts.
type announcer struct{}

func (announcer) Init(env *sim.Env)                         { env.BroadcastToServers(env.Servers()) }
func (announcer) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (announcer) Timeout(*sim.Env, any)                     {}

func TestBroadcastToServers(t *testing.T) {
	config := func(servers int) sim.Config {
		return sim.Config{Nodes: 4, Servers: servers, New: func(sim.NodeID) sim.Process { return announcer{} }}
	}
	for _, c := range []struct {
		servers, count int
		to             [4][]sim.NodeID // by sender
	}{
		{0, 4, [4][]sim.NodeID{{1, 2, 3}, {2, 3, 0}, {3, 0, 1}, {0, 1, 2}}},
		{3, 3, [4][]sim.NodeID{{1, 2}, {2, 0}, {0, 1}, {0, 1, 2}}},
		{1, 1, [4][]sim.NodeID{nil, {0}, {0}, {0}}},
	} {
		var to [4][]sim.NodeID
		cfg := config(c.servers)
		cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Send {
				require.Equal(t, c.count, e.Value)
				to[e.From] = append(to[e.From], e.To)
			}
		})}
		w, err := sim.New(cfg)
		require.NoError(t, err)
		require.NoError(t, w.Run().Err)
		require.Equal(t, c.to, to)
	}
	for _, servers := range []int{-1, 5} {
		_, err := sim.New(config(servers))
		require.ErrorContains(t, err, "Config.Servers")
	}
}
