package restage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestResizedFaultsHitNoClientInPlaceOfAServer(t *testing.T) {
	nodes := func(ids ...sim.NodeID) []sim.NodeID { return ids }
	fewer := resizing{from: 5, to: 3}
	require.Equal(t, []sim.Action{
		sim.Crash{Node: 1},
		sim.Crash{Node: 3}, // the first client
		sim.Cut{From: nodes(0), To: nodes(1, 2)},
		sim.Cut{From: nodes(0, 2), To: nodes(1)},
	}, fewer.faults([]sim.Action{
		sim.Crash{Node: 4},
		sim.Crash{Node: 5},
		sim.Cut{From: nodes(0), To: nodes(1, 2, 3, 4)},
		sim.Cut{From: nodes(0, 1, 2, 3), To: nodes(4)},
		sim.Cut{From: nodes(0), To: nodes(3)}, // both sides become one server
	}))
}
