package live

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// All requests are in the inbox before the node handles the first, as after a pause.
func TestABurstToOneKeyKeepsFewValuesInFlight(t *testing.T) {
	const requests, size = 100, 512 << 10
	cfg, _ := onLoopback(t, 2)
	peers, err := listen(cfg)
	require.NoError(t, err)
	defer peers.close()
	disk, err := openStore(cfg)
	require.NoError(t, err)
	defer disk.close()

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	padding := strings.Repeat("x", size)
	var inFlight, most int
	n := &node{Config: cfg, peers: peers, disk: disk}
	require.NoError(t, n.boot(handlers{
		init: func(*sim.Env) {
			for i := range requests {
				peers.inbox.put(arrival{1, i + 1}, 1)
			}
		},
		receive: func(env *sim.Env, from sim.NodeID, m sim.Message) {
			if from == env.ID() {
				inFlight--
				if m == requests {
					stop()
				}
				return
			}
			env.Persist("k", Put{m.(int), padding})
			env.Send(env.ID(), m)
			inFlight++
			most = max(most, inFlight)
		},
	}))
	defer n.world.Close()
	require.NoError(t, n.serve(ctx))
	require.Equal(t, requests, storedIn(t, cfg.Dir)["k"].(Put).Number)
	require.Less(t, most*size, 2*maxReplaced)
	require.Greater(t, most, 1, "writes share a sync")
}

func TestABatchHasOnlyTheLatestWriteToAKey(t *testing.T) {
	var b backlog
	for _, w := range []write{{"a", 1}, {"b", 2}, {"a", 3}, {"b", nil}} {
		require.NoError(t, b.add(w))
	}
	require.Equal(t, []write{{"a", 3}, {"b", nil}}, b.beginSync())
	require.NoError(t, b.add(write{"a", 4}))
	require.Nil(t, b.beginSync())
	require.Equal(t, 4, b.endSync())
	require.Equal(t, []write{{"a", 4}}, b.beginSync())
}

// A Raft server must go on with its heartbeats while it replaces one of its two checkpoints.
func TestALargeCheckpointDoesNotFillTheBacklog(t *testing.T) {
	checkpoint := strings.Repeat("x", 2*maxReplaced)
	var b backlog
	for generation := range 4 {
		require.NoError(t, b.add(write{fmt.Sprint(generation % 2), checkpoint}))
		require.False(t, b.isFull())
		b.beginSync()
		b.endSync()
	}
}
