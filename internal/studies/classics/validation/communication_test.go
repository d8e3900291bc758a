package validation

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/classics/causal"
	"lightcone/protocols/classics/counter"
	"lightcone/protocols/classics/crdt"
	"lightcone/protocols/classics/fifo"
	"lightcone/protocols/classics/orset"
	"lightcone/protocols/classics/rga"
	"lightcone/protocols/classics/total"
	"lightcone/sim"
	"lightcone/sim/explore"
)

func TestBroadcastsInEveryOrder(t *testing.T) {
	long.Only(t, "twelve thousand states")
	var o explore.Options
	inEveryOrder(t, fifo.Protocol(), 2, o, "if-for-while", func(bug string) any { return &fifo.Params{Load: inTurn(0, 0, 0), Bug: bug} })
	inEveryOrder(t, causal.Protocol(), 3, o, "only-fifo", func(bug string) any { return &causal.Params{Load: inTurn(0, 1), Bug: bug} })
	inEveryOrder(t, total.Protocol(), 2, o, "only-causal", func(bug string) any { return &total.Params{Load: inTurn(0, 1, 1), Bug: bug} })
}

// Shapiro et al. prove that states converge if they form a semilattice.
func TestMergeIsAJoin(t *testing.T) {
	for _, c := range []struct {
		zero crdt.Payload
		ops  []string
	}{
		{counter.Counter{P: make([]int, 3), N: make([]int, 3)}, []string{"+2", "-1"}},
		{orset.Set{}, []string{"add x", "add y", "remove x", "remove y"}},
		{rga.Array{}, []string{"insert a 0", "insert b 1", "insert c 1", "insert d 3", "delete 1"}},
	} {
		r, at := sim.NewRand(1), []crdt.Payload{c.zero, c.zero, c.zero}
		for range 100 {
			i := r.IntN(3)
			at[i] = at[i].Merge(at[r.IntN(3)]).Update(sim.NodeID(i), c.ops[r.IntN(len(c.ops))])
			x, y, z := at[0], at[1], at[2]
			require.Equal(t, x.String(), x.Merge(x).String(), "idempotent")
			require.Equal(t, x.Merge(y).String(), y.Merge(x).String(), "commutative")
			require.Equal(t, x.Merge(y).Merge(z).String(), x.Merge(y.Merge(z)).String(), "associative")
		}
	}
}
