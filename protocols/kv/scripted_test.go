package kv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

func TestScriptedSwapKeepsWhatItExpects(t *testing.T) {
	for expect, swaps := range map[string]bool{"a": true, "other": false} {
		client := kv.ClientConfig{Servers: 1, Timeout: 50 * ms, Workload: list(nil), Script: []kv.Scripted{
			{At: 0, Op: kv.Op{Kind: kv.Put, Key: "k", Value: "a"}},
			{At: 100 * ms, Op: kv.Op{Kind: kv.CompareAndSwap, Key: "k", Expect: expect, Value: "b"}},
		}}
		recorder := kv.NewRecorder()
		w, err := sim.New(sim.Config{Nodes: 2, Until: sim.Time(time.Second), Observers: []sim.Observer{recorder}, New: func(id sim.NodeID) sim.Process {
			if id == 0 {
				return kv.NewServer(kv.ServerConfig{})
			}
			return kv.NewClient(client)
		}})
		require.NoError(t, err)
		require.NoError(t, w.Run().Err)
		swap := recorder.History(w.Now() + 1)[1]
		require.Equal(t, expect, swap.Op.Expect)
		require.Equal(t, swaps, swap.Result.Swapped)
	}
}
