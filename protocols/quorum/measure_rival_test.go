package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// The clock of n0 is ahead, so its write of A beats the later write of B, as soon as the other servers hear of it.
func TestWriteIsLostToAVersionOnAServerThatWasDown(t *testing.T) {
	at := func(seconds int, a sim.Action) sim.At {
		return sim.At{Time: sim.Time(seconds) * sim.Time(time.Second), Action: a}
	}
	store, err := quorum.Protocol().Build(&quorum.Params{Replicas: 3, Read: 1, Write: 1, SyncEvery: 100 * time.Millisecond}, 3)
	require.NoError(t, err)
	script := []kv.Scripted{
		{At: time.Second, To: 0, Op: kv.Op{Kind: kv.Put, Key: "x", Value: "A"}},
		{At: 3 * time.Second, To: 1, Op: kv.Op{Kind: kv.Put, Key: "x", Value: "B"}},
	}
	watcher := store.Watch()
	w, err := sim.New(sim.Config{
		Nodes: 4, Until: sim.Time(10 * time.Second), Observers: []sim.Observer{watcher},
		Faults: []sim.Fault{sim.Schedule{
			at(0, sim.StepWall{Node: 0, By: 10 * time.Second}),
			at(0, sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}),
			at(2, sim.Crash{Node: 0}),
			at(4, sim.Recover{Node: 0}),
			at(5, sim.Heal{}),
		}},
		New: func(id sim.NodeID) sim.Process {
			if id < 3 {
				return store.New(id)
			}
			return kv.NewClient(kv.ClientConfig{Servers: 3, Workload: noOperations{}, Timeout: time.Second, Script: script})
		},
	})
	require.NoError(t, err)
	require.False(t, w.Run().Failed())
	require.Equal(t, 1.0, watcher.Measures(w.View())[0].Value)
}
