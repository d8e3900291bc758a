package abstract_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/abstract"
	"lightcone/sim"
)

// counter increments at 1 s, 3 s, ... on node 0, and at 2 s, 4 s, ... on node 1.
type counter struct {
	n     int
	timer sim.Timer
}

func (c *counter) Init(env *sim.Env)                         { env.After(time.Duration(1+env.ID())*time.Second, nil) }
func (c *counter) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (c *counter) Timeout(env *sim.Env, _ any) {
	c.n++
	c.timer = env.After(2*time.Second, nil)
}

// However high two counters get, there are only two abstract states: they are equal, or one is behind. A cut adds a new
// variant of each.
func TestDefaultStates(t *testing.T) {
	trail := abstract.NewTrail(2, nil)
	w, err := sim.New(sim.Config{Nodes: 2, Until: 100e9, New: func(sim.NodeID) sim.Process { return &counter{} },
		Faults:     []sim.Fault{sim.Schedule{{Time: 50.5e9, Action: sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1}}}}},
		Properties: []sim.Property{trail.Property()}})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	var times []sim.Time
	for _, v := range trail.Visits {
		times = append(times, v.Time)
	}
	require.Equal(t, []sim.Time{0, 0, 1e9, 50.5e9, 51e9}, times, "the first is before node 1 has started")
}
