package kv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// flawed is one server in memory.
type flawed struct {
	forgetful
	ignores string // a kind of operation
	losesAt int    // the number of the write after which the store is empty
	writes  int
}

func (f *flawed) Applied() (uint64, []int) { return uint64(f.writes), nil }

func (f *flawed) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	kind := m.(kv.Request).Op.Kind
	if kind.String() == f.ignores {
		return
	}
	f.forgetful.Receive(env, from, m)
	if kind.Writes() {
		f.writes++
		if f.writes == f.losesAt {
			f.store = kv.NewStore(0)
		}
	}
}

func huntFlawed(t *testing.T, model flawed, c kv.Clients, properties ...sim.Property) string {
	t.Setenv("TMPDIR", t.TempDir())
	cfg := sim.Config{Nodes: 1, Properties: properties, New: func(sim.NodeID) sim.Process {
		server := model
		server.store = kv.NewStore(0)
		return &server
	}}
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, kv.WithClients(cfg, c), simtest.HuntOptions{NoCrashes: true, NoDuplicates: true, Events: 20_000})
	return recorder.failure
}

func TestHuntChecksLongHistoriesUnderAWeakModel(t *testing.T) {
	long.Only(t, "minimizes long runs")
	for _, losesAt := range []int{100, 700} {
		require.Contains(t, huntFlawed(t, flawed{losesAt: losesAt}, kv.Clients{Model: "read-your-writes"}), "violated")
	}
}

func TestClientsGoOnForAGrowingLog(t *testing.T) {
	require.Empty(t, huntFlawed(t, flawed{}, kv.Clients{Model: "sequential"}, property.LogGrows((*flawed).Applied)))
}

func TestKindOfOperationThatNeverSucceedsIsUndecided(t *testing.T) {
	for _, kind := range []string{"get", "put"} {
		require.Contains(t, huntFlawed(t, flawed{ignores: kind}, kv.Clients{}), "undecided: the clients have had no successful "+kind)
	}
}

func TestLongRunsOfAHuntLeaveSwapsDecided(t *testing.T) {
	long.Only(t, "long runs")
	workload := kv.Plain{Keys: 2, Think: 20 * time.Millisecond, Gets: 1, Puts: 1, Swaps: 1}
	require.Empty(t, huntFlawed(t, flawed{}, kv.Clients{Config: kv.ClientConfig{Workload: workload}}))
}

func TestStoppedClientBeginsNoOperation(t *testing.T) {
	w, err := sim.New(kv.WithClients(sim.Config{Nodes: 1, New: newForgetful}, kv.Clients{Count: 1}))
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, w.RunUntil(sim.Time(time.Second)))
	client := w.View().Process(1).(*kv.Client)
	client.Stop()
	begun := client.Counts.Asked
	require.NoError(t, w.RunUntil(sim.Time(2*time.Second)))
	require.Equal(t, begun, client.Counts.OK)
}
