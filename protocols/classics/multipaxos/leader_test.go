package multipaxos

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

const (
	nodes    = 3
	commands = 30
	beat     = 50 * time.Millisecond
)

// cluster returns a world in which n0 submits the commands.
func cluster(t *testing.T, network sim.Network, faults ...sim.Fault) *sim.World {
	protocol, err := build(Params{Sources: 1, Commands: commands, Alpha: 3, Beat: beat}, nodes)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{Nodes: nodes, New: protocol.New, Network: network, Faults: faults, Until: sim.Time(time.Minute)})
	require.NoError(t, err)
	return w
}

// runUntilKnown runs until every node knows a number of slots, and returns the time.
func runUntilKnown(t *testing.T, w *sim.World, slots int) sim.Time {
	for id := range sim.NodeID(nodes) {
		for !w.View().Up(id) || w.View().Process(id).(*Process).known() < slots {
			require.True(t, w.Step(), "%v never learns %d slots", id, slots)
		}
	}
	return w.Now()
}

// A leader chooses alpha commands in each round trip, whichever node they come from.
func TestNewLeaderKeepsThePace(t *testing.T) {
	const hop = time.Millisecond
	w := cluster(t, sim.ConstantDelay(hop), sim.Schedule{
		{Time: sim.Time(hop), Action: sim.Crash{Node: 0}},
		{Time: sim.Time(10 * beat), Action: sim.Recover{Node: 0}},
	})
	require.NoError(t, w.RunUntil(sim.Time(10*beat)))
	first := runUntilKnown(t, w, 1)
	last := runUntilKnown(t, w, commands)
	require.False(t, w.View().Process(0).(*Process).leads)
	require.Equal(t, (commands/3-1)*2*hop, last.Sub(first))
}
