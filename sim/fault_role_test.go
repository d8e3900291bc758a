package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// heir takes the role "king" after a delay that depends on its ID: node 0 after 1 ms, node 1 after 2 ms, and so on.
type heir struct{ role string }

func (h *heir) Init(env *sim.Env) {
	h.role = "prince"
	env.After(time.Duration(env.ID()+1)*time.Millisecond, nil)
}
func (h *heir) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (h *heir) Timeout(*sim.Env, any)                     { h.role = "king" }
func (h *heir) Badge() (role, text string)                { return h.role, "" }
func (h *heir) Clone() sim.Process                        { c := *h; return &c }

// toKing is an action that crashes the node that most recently became king.
type toKing struct{}

func (toKing) SeeksRoles() bool { return true }
func (toKing) String() string   { return "crash king" }
func (a toKing) Apply(c *sim.Control) {
	for _, id := range c.Holders("king") {
		if c.Up(id) {
			c.Crash(id)
			c.Later(c.Now().Add(time.Millisecond), sim.Recover{Node: id})
			return
		}
	}
	c.Await(a)
}

func kingdom(t *testing.T, faults ...sim.Fault) *sim.World {
	w, err := sim.New(sim.Config{Seed: 1, Nodes: 3, New: func(sim.NodeID) sim.Process { return &heir{} }, Faults: faults})
	require.NoError(t, err)
	return w
}

func TestHolders(t *testing.T) {
	w := kingdom(t, sim.Schedule{{Time: 2_500_000, Action: toKing{}}})
	w.RunUntil(2_400_000)
	require.Equal(t, []sim.NodeID{1, 0}, w.View().Holders("king"), "who took it last first")
	require.Equal(t, []sim.NodeID{2}, w.View().Holders("prince"))
	w.RunUntil(2_600_000)
	require.False(t, w.View().Up(1))
	require.Equal(t, []sim.NodeID{1, 0}, w.View().Holders("king"), "a node that is down has the role that it had")
	w.RunUntil(3_600_000)
	require.True(t, w.View().Up(1))
	require.Equal(t, []sim.NodeID{2, 0}, w.View().Holders("king"), "and begins anew")
	require.Equal(t, []sim.NodeID{0, 1}, kingdomAt(t, 2_400_000).Holders("king"), "nobody has noted who was last")
}

func kingdomAt(t *testing.T, at sim.Time) sim.View {
	w := kingdom(t)
	w.RunUntil(at)
	return w.View()
}

// An action that awaits a role is applied as soon as a node takes the role, also in a fork. It does not delay other
// actions.
func TestAwait(t *testing.T) {
	w := kingdom(t, sim.Schedule{{Time: 0, Action: toKing{}}, {Time: 500_000, Action: sim.Pause{Node: 2}}})
	w.RunUntil(600_000)
	require.True(t, w.View().Up(0))
	require.True(t, w.View().Paused(2), "others do not wait")
	f, err := w.Fork()
	require.NoError(t, err)
	for _, w := range []*sim.World{w, f} {
		w.RunUntil(1_000_000)
		require.False(t, w.View().Up(0))
		w.RunUntil(2_100_000)
		require.True(t, w.View().Up(0))
		require.True(t, w.View().Up(1), "it happens once")
	}
	require.Equal(t, w.Digest(), f.Digest())
}
