// Package declaretest runs protocols from their declarations, for tests.
//
//	in := declaretest.Build(t, raft.Protocol(), 5, func(p *raft.Params) { p.MaxBatch = 1 })
package declaretest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Build builds a protocol from its default parameters, modified by set if that is not nil. P is the parameter struct.
func Build[P any](t *testing.T, protocol declare.Protocol, nodes int, set func(*P)) declare.Instance {
	t.Helper()
	params := protocol.Params()
	if set != nil {
		p, ok := params.(*P)
		require.True(t, ok, "the parameters of %s are a %T, want a %T", protocol.Name, params, p)
		set(p)
	}
	in, err := protocol.Build(params, nodes)
	require.NoError(t, err)
	return in
}

// Serve adds three clients to a configuration and removes its Sometimes properties, which may need faults.
func Serve(cfg *sim.Config) {
	servers, newServer := cfg.Nodes, cfg.New
	client := kv.ClientConfig{Servers: servers, Timeout: 500 * time.Millisecond,
		Workload: kv.Plain{Keys: 2, Think: 10 * time.Millisecond, Gets: 1, Puts: 1}}
	cfg.Nodes, cfg.Servers = servers+3, servers
	cfg.New = func(id sim.NodeID) sim.Process {
		if int(id) < servers {
			return newServer(id)
		}
		return kv.NewClient(client)
	}
	cfg.Properties = slices.DeleteFunc(slices.Clone(cfg.Properties), func(p sim.Property) bool { return p.Mode == sim.Sometimes })
}

// Settled returns a world that has run the instance without faults until it can serve requests.
func Settled(t *testing.T, in declare.Instance, nodes int) *sim.World {
	t.Helper()
	require.NotNil(t, in.Serving)
	w, err := sim.New(sim.Config{Seed: 1, Nodes: nodes, New: in.New, Strict: true})
	require.NoError(t, err)
	t.Cleanup(w.Close)
	Pass(t, w)
	require.True(t, in.Serving(w.View()), "the instance must serve when there are no faults")
	return w
}

// Pass advances a world by three seconds, which is enough for a protocol to stabilize.
func Pass(t *testing.T, w *sim.World) {
	t.Helper()
	require.NoError(t, w.RunUntil(w.Now().Add(3*time.Second)))
}

// Act applies actions to a world immediately.
func Act(t *testing.T, w *sim.World, actions ...sim.Action) {
	t.Helper()
	for _, a := range actions {
		require.NoError(t, w.Act(a))
	}
}

// ByName indexes metrics by name.
func ByName(list []declare.Measure) map[string]declare.Measure {
	named := map[string]declare.Measure{}
	for _, m := range list {
		named[m.Name] = m
	}
	return named
}

// ValuesAt runs a world until the given time and returns the metrics' values by name.
func ValuesAt(t *testing.T, w *sim.World, in declare.Instance, until time.Duration) map[string]float64 {
	t.Helper()
	require.NoError(t, w.RunUntil(sim.Time(until)))
	values := map[string]float64{}
	for _, m := range in.Measures(w.View()) {
		values[m.Name] = m.Value
	}
	return values
}

// ServesWith reports whether an instance serves when only the given nodes are up and have just started.
func ServesWith(t *testing.T, w *sim.World, in declare.Instance, ids ...sim.NodeID) bool {
	t.Helper()
	for id := range sim.NodeID(w.View().Nodes()) {
		Act(t, w, sim.Crash{Node: id})
	}
	for _, id := range ids {
		Act(t, w, sim.Recover{Node: id})
	}
	return in.Serving(w.View())
}
