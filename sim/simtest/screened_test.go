package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// leakyStore is a store that loses its data after a dozen writes.
type leakyStore struct {
	store  *kv.Store
	writes int
}

func (p *leakyStore) Init(*sim.Env)       { p.store = kv.NewStore(0) }
func (*leakyStore) Timeout(*sim.Env, any) {}

func (p *leakyStore) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	r := m.(kv.Request)
	env.Send(from, p.store.Apply(kv.Command{Op: r.Op, Client: from, Request: r.ID}))
	if !r.Op.Kind.Writes() {
		return
	}
	if p.writes++; p.writes == 12 {
		p.Init(env)
	}
}

func TestPostponedChecksFindEachViolationAtItsStep(t *testing.T) {
	for _, model := range []string{"linearizable", "causal"} {
		workload := kv.Plain{Keys: 2, Think: 5 * time.Millisecond, Gets: 10, Puts: 10, Deletes: 1}
		cfg := sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &leakyStore{} }}
		cfg = kv.WithClients(cfg, kv.Clients{Model: model, Count: 5, Config: kv.ClientConfig{Workload: workload}})
		for _, isLenient := range []bool{false, true} {
			o := HuntOptions{NoCrashes: true, NoDuplicates: true, Lenient: isLenient}
			h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, o, harness.Request{})
			require.NoError(t, err)
			violations := 0
			for seed := uint64(15); seed < long.Size[uint64](25, 200); seed++ {
				trial := h.trialOf(seed)
				if h.hunter.isLong(trial) {
					continue
				}
				thorough, err := h.execute(trial, watch{})
				require.NoError(t, err)
				if thorough.res.Verdict != sim.Violation {
					continue
				}
				violations++
				searched, err := h.attempt(trial, watch{})
				require.NoError(t, err)
				require.Equal(t, sim.Violation, searched.res.Verdict, "%s, seed %d", model, seed)
				require.Equal(t, thorough.res.Digest, searched.res.Digest, "%s, seed %d", model, seed)
			}
			require.Positive(t, violations, model)
		}
	}
}
