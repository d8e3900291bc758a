package kv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/hunted"
	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// tiring is one server that acknowledges writes without making them, once it has had some requests.
type tiring struct {
	forgetful
	requests, limit int
}

func (s *tiring) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	s.requests++
	if request := m.(kv.Request); s.requests > s.limit && request.Op.Kind.Writes() {
		env.Send(from, kv.Reply{ID: request.ID, Status: kv.OK})
		return
	}
	s.forgetful.Receive(env, from, m)
}

// runAsInAHunt makes about 1,000 requests after the server's limit. If tires is false, the server has no limit.
func runAsInAHunt(t *testing.T, model string, workload kv.Plain, limit int, tires bool) *sim.Result {
	server := &tiring{forgetful: forgetful{store: kv.NewStore(0)}, limit: limit}
	if !tires {
		server.limit *= 2
	}
	workload.Think = time.Millisecond
	cfg := sim.Config{Seed: 1, Nodes: 1, New: func(sim.NodeID) sim.Process { return server }}
	cfg.Network = network.Latency{Law: dist.Exponential{Mean: float64(time.Millisecond)}}
	w, err := sim.New(kv.WithClients(cfg, kv.Clients{Count: 3, Model: model, Config: kv.ClientConfig{Workload: workload}}))
	require.NoError(t, err)
	defer w.Close()
	run := hunted.Of(w.View())
	run.Phase = hunted.Faulty
	for server.requests < limit+1000 && w.Step() {
	}
	run.IsLastCheck = true
	return w.Result()
}

func TestHuntGoesOnWithTheNextPartOfAHistory(t *testing.T) {
	const limit = 8000 // beyond the last check of the whole history
	test := func(name, model string, workload kv.Plain) {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, sim.Violation, runAsInAHunt(t, model, workload, limit, true).Verdict)
			long.Only(t, "a second long run")
			require.NoError(t, runAsInAHunt(t, model, workload, limit, false).Err)
		})
	}
	test("puts and appends", "linearizable", kv.Plain{Keys: 2, Gets: 4, Puts: 4, Appends: 1})

	long.Only(t, "long runs")
	test("swaps", "linearizable", kv.Plain{Keys: 2, Gets: 2, Puts: 1, Swaps: 1})
	test("only appends", "linearizable", kv.Plain{Keys: 8, Gets: 2, Appends: 1})
	test("a weak model with appends", "effects-once", kv.Plain{Keys: 8, Gets: 2, Appends: 1})
	test("a weak model", "read-your-writes", kv.Plain{Keys: 2, Gets: 1, Puts: 1})
}
