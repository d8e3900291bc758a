package etcdraft_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/etcdraft"
	"lightcone/sim"
)

// A new leader appends one empty entry. It starts each follower at that entry, with nothing matched (Raft, figure 2).
func TestFollowerIndexes(t *testing.T) {
	const down sim.NodeID = 2
	c := cluster(t, etcdraft.Config{Servers: 3}, 0)
	c.Faults = []sim.Fault{sim.Schedule{{Action: sim.Crash{Node: down}}}}
	world, err := sim.New(c)
	require.NoError(t, err)
	require.NoError(t, world.RunUntil(sim.Time(5*time.Second)))
	server := func(id sim.NodeID) *etcdraft.Process { return world.View().Process(id).(*etcdraft.Process) }
	leader, follower := sim.NodeID(0), sim.NodeID(1)
	if server(follower).Leader() {
		leader, follower = follower, leader
	}
	last := server(leader).Inspect().Log.Last

	next, match, ok := server(leader).FollowerIndexes(follower)
	require.True(t, ok)
	require.Equal(t, last+1, next)
	require.Equal(t, last, match)

	next, match, ok = server(leader).FollowerIndexes(down)
	require.True(t, ok)
	require.Equal(t, last, next)
	require.Zero(t, match)

	_, _, ok = server(leader).FollowerIndexes(leader)
	require.False(t, ok, "a leader does not replicate to itself")
	_, _, ok = server(follower).FollowerIndexes(leader)
	require.False(t, ok, "only a leader has the indexes")
}
