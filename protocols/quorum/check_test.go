package quorum_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

func TestOutageIsNotConvergence(t *testing.T) {
	newServer, _ := dynamo(three)
	converges := quorum.ConvergedAfter(sim.Time(5 * ms))
	c := newCluster(t, 3, newServer, []sim.Property{converges})
	c.isolate(2)
	c.ask(0, put(1, "x", "a"))
	c.do(sim.Crash{Node: 0}, sim.Crash{Node: 1}, sim.Crash{Node: 2})
	require.True(t, sim.GaveUp(quorum.Converged(c.View())), "nothing was compared")
	c.do(sim.Recover{Node: 0}, sim.Recover{Node: 1}, sim.Recover{Node: 2})
	require.Equal(t, sim.Liveness, c.verdict(converges.Name), "n2 never got the write")
}

func TestOnlyWritesOfOneKeyCountAsTwoWrites(t *testing.T) {
	for name, pair := range map[string]struct {
		first kv.Request
		want  sim.Verdict
	}{
		"a write of the key":     {put(1, "x", "a"), sim.Pass},
		"a read of the key":      {get(1, "x"), sim.Unseen},
		"a write of another key": {put(1, "y", "a"), sim.Unseen},
	} {
		t.Run(name, func(t *testing.T) {
			inEachStore(t, func(t *testing.T, c cluster) {
				c.send(0, pair.first)
				c.send(1, put(2, "x", "b"))
				require.Equal(t, pair.want, c.verdict("two writes of a key at once"))
			})
		})
	}
}

// opaque hides the type of a system, so that Intersects must try all sets.
type opaque struct{ quorum.System }

func TestIntersectionByFormulaAgreesWithEnumeration(t *testing.T) {
	var systems []quorum.System
	for r := 1; r <= 4; r++ {
		for w := 1; w <= 4; w++ {
			systems = append(systems,
				quorum.Threshold{N: 4, R: r, W: w},
				quorum.Weighted{Votes: []int{3, 1, 1}, R: r, W: w},
				quorum.Grid{Rows: r, Columns: min(w, 3)})
		}
	}
	for _, q := range systems {
		wantReads, wantWrites := quorum.Intersects(opaque{q})
		reads, writes := quorum.Intersects(q)
		require.Equal(t, wantReads, reads, q)
		require.Equal(t, wantWrites, writes, q)
	}
}

func TestLargeSystemsAreChecked(t *testing.T) {
	for q, intersects := range map[quorum.System]bool{
		quorum.Threshold{N: 63, R: 32, W: 32}: true,
		quorum.Threshold{N: 63, R: 31, W: 32}: false,
		quorum.Grid{Rows: 7, Columns: 9}:      true,
	} {
		require.Equal(t, intersects, quorum.Config{Servers: 63, Quorums: q}.Fresh(), q)
		require.Equal(t, intersects, quorum.ABDConfig{Servers: 63, Quorums: q}.Validate() == nil, q)
	}
}
