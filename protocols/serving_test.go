package protocols_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/sim"
)

// A majority can serve and a minority cannot, whether the other nodes are down, paused or cut off. Service resumes once
// the majority is back.
func TestServingWantsAMajority(t *testing.T) {
	for _, name := range []string{"raft", "etcdraft", "abd"} {
		for what, c := range map[string]struct{ begin, end func(sim.NodeID) sim.Action }{
			"crash": {func(id sim.NodeID) sim.Action { return sim.Crash{Node: id} }, func(id sim.NodeID) sim.Action { return sim.Recover{Node: id} }},
			"pause": {func(id sim.NodeID) sim.Action { return sim.Pause{Node: id} }, func(id sim.NodeID) sim.Action { return sim.Resume{Node: id} }},
			"cut": {func(id sim.NodeID) sim.Action {
				return sim.Cut{Name: id.String(), From: []sim.NodeID{id}, To: []sim.NodeID{(id + 1) % 5, (id + 2) % 5, (id + 3) % 5, (id + 4) % 5}}
			}, func(id sim.NodeID) sim.Action { return sim.Heal{Name: id.String()} }},
		} {
			t.Run(name+" "+what, func(t *testing.T) {
				in, err := find(t, name).Build(find(t, name).Params(), 5)
				require.NoError(t, err)
				w := declaretest.Settled(t, in, 5)
				declaretest.Act(t, w, c.begin(0), c.begin(3))
				declaretest.Pass(t, w)
				require.True(t, in.Serving(w.View()), "three of five are left")
				declaretest.Act(t, w, c.begin(2))
				require.False(t, in.Serving(w.View()), "at once")
				declaretest.Pass(t, w)
				require.False(t, in.Serving(w.View()))
				declaretest.Act(t, w, c.end(0), c.end(2))
				declaretest.Pass(t, w)
				require.True(t, in.Serving(w.View()))
			})
		}
	}
}
