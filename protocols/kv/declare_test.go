package kv_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

func TestKVBugsAreInTheCatalog(t *testing.T) {
	var names []kv.Bug
	for _, b := range kv.Protocol().Bugs {
		names = append(names, kv.Bug(b.Name))
	}
	require.Equal(t, kv.Bugs(), names)
}

func TestKVReportsEverything(t *testing.T) {
	_, err := kv.Protocol().Build(&kv.Params{Expiry: -1, Snapshot: -1, Bug: "x"}, 0)
	for _, want := range []string{"Expiry is -1ns", "Snapshot is -1", `Bug is "x"`, "kv has 0 nodes, want at least 1"} {
		require.ErrorContains(t, err, want)
	}
}

func TestServingOfOneServer(t *testing.T) {
	in := declaretest.Build[kv.Params](t, kv.Protocol(), 2, nil)
	w := declaretest.Settled(t, in, 2)
	declaretest.Act(t, w, sim.Crash{Node: 1})
	require.True(t, in.Serving(w.View()))
	declaretest.Act(t, w, sim.Crash{Node: 0})
	require.False(t, in.Serving(w.View()))
}
