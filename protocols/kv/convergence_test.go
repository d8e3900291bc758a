package kv_test

import (
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/stores"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/kv/kvtest"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// The tests of package stores are here, which saves linking another test binary.

// gossiper keeps the greatest value of each key. If it gossips, the replicas converge.
type gossiper struct {
	gossips bool
	suffix  string // is added to the result of each get
	data    map[string]string
}

func (g *gossiper) Init(env *sim.Env) {
	g.data = map[string]string{}
	g.Timeout(env, nil)
}

func (g *gossiper) Timeout(env *sim.Env, _ any) {
	if g.gossips {
		env.BroadcastToServers(maps.Clone(g.data))
		env.After(100*time.Millisecond, nil)
	}
}

func (g *gossiper) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case map[string]string:
		for key, value := range m { //det:ok each key has its own entry
			g.data[key] = max(g.data[key], value)
		}
	case kv.Request:
		reply := kv.Reply{ID: m.ID}
		if m.Op.Kind == kv.Put {
			g.data[m.Op.Key] = max(g.data[m.Op.Key], m.Op.Value)
		} else if value, found := g.data[m.Op.Key]; found {
			reply.Result = kv.Result{Value: value + g.suffix, Found: true}
		}
		env.Send(from, reply)
	}
}

func (g *gossiper) state() map[string]string { return g.data }

// storedGossiper shows its data through kv.Stored.
type storedGossiper struct{ gossiper }

func (g *storedGossiper) Store() *kv.Store {
	store := kv.NewStore(0)
	for key, value := range g.data { //det:ok a store sorts its keys
		store.Apply(kv.Command{Op: kv.Op{Kind: kv.Put, Key: key, Value: value}})
	}
	return store
}

func setsOfGossipers(v sim.View) []declare.ReplicaSet {
	state := func(id sim.NodeID) map[string]string { return v.Process(id).(*gossiper).data }
	return []declare.ReplicaSet{{Nodes: []sim.NodeID{0, 1}, State: state}}
}

func huntBriefly(t *testing.T, cfg sim.Config, o simtest.HuntOptions) string {
	t.Setenv("TMPDIR", t.TempDir())
	cfg.Until = sim.Time(300 * time.Millisecond)
	o.Events = 2000
	o.NoCrashes = true
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, cfg, o)
	return recorder.failure
}

func TestPromiseOfConvergenceIsChecked(t *testing.T) {
	own := property.ConvergesAfter((*kv.Client).Stop, (*gossiper).state)
	hunt := func(t *testing.T, gossips bool, shownBy string) string {
		store := declared(func(sim.NodeID) sim.Process {
			if shownBy == "Stored" {
				return &storedGossiper{gossiper{gossips: gossips}}
			}
			return &gossiper{gossips: gossips}
		})
		store.Extend = func(in *declare.Instance, _ struct{}, _ int) error {
			in.Promises = []string{"convergence"}
			switch shownBy {
			case "Replication":
				in.Replication = &declare.Replication{Sets: setsOfGossipers}
			case "declaration":
				in.Properties = []sim.Property{own}
			}
			return nil
		}
		cfg, options := kvtest.Setup(t, store.Protocol(), 2)
		if shownBy == "test" {
			cfg.Properties = append(cfg.Properties, own)
		}
		return huntBriefly(t, cfg, options)
	}
	require.Regexp(t, "^undecided: the store promises convergence", hunt(t, false, "nothing"))

	long.Only(t, "minimizes failures")
	for _, shownBy := range []string{"Stored", "Replication", "declaration", "test"} {
		t.Run(shownBy, func(t *testing.T) {
			require.Empty(t, hunt(t, true, shownBy))
			require.Regexp(t, `seed \d+.*liveness.*converge`, hunt(t, false, shownBy))
		})
	}
}

// wrappedServer hides a server from a type assertion.
type wrappedServer struct{ sim.Process }

func (w wrappedServer) Inner() sim.Process { return w.Process }

// runGossipers gives a store of wrapped servers that promises only convergence to simtest.Run, and returns its report.
func runGossipers(t *testing.T, server gossiper) string {
	t.Setenv("TMPDIR", t.TempDir())
	store := declared(func(sim.NodeID) sim.Process { return wrappedServer{&storedGossiper{server}} })
	store.Extend = func(in *declare.Instance, _ struct{}, _ int) error {
		in.Promises = []string{"convergence"}
		return nil
	}
	cfg, _ := kvtest.Setup(t, store.Protocol(), 2)
	cfg.Until = sim.Time(510 * time.Millisecond) // soon after a round of gossip
	recorder := &recordingT{T: t}
	simtest.Run(recorder, cfg, simtest.Options{Runs: 10})
	return recorder.failure
}

func TestWriteInFlightDoesNotViolateConvergence(t *testing.T) {
	require.Empty(t, runGossipers(t, gossiper{gossips: true}))
	require.Regexp(t, "^undecided: the replicas differed", runGossipers(t, gossiper{}))
}

func TestStoreWithoutAModelMustReturnWrittenValues(t *testing.T) {
	require.Contains(t, runGossipers(t, gossiper{gossips: true, suffix: "?"}), `"reads return written values"`)
}

func TestReadsMustReturnWrittenValues(t *testing.T) {
	hunt := func(suffix string) string {
		cfg := sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &gossiper{suffix: suffix} }}
		cfg = kv.WithClients(cfg, kv.Clients{Model: "none"})
		return huntBriefly(t, stores.WithWrittenReads(cfg), simtest.HuntOptions{})
	}
	require.Empty(t, hunt(""))

	long.Only(t, "minimizes failures")
	for _, suffix := range []string{"?", "000", "c9.1"} {
		require.Contains(t, hunt(suffix), `"reads return written values"`)
	}
}
