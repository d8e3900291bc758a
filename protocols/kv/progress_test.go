package kv_test

import (
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// stalling is a store on one node. After a restart with enough writes on its disk, it ignores some requests for ever.
type stalling struct {
	ignores func(kv.Kind) bool
	saved   savedData
	isStuck bool
}

type savedData struct {
	Values map[string]string
	Writes int
}

func stallingStore(ignores func(kv.Kind) bool) sim.Config {
	return sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return &stalling{ignores: ignores} }}
}

func everything(kv.Kind) bool { return true }
func nothing(kv.Kind) bool    { return false }

func (s *stalling) Init(env *sim.Env) {
	s.saved.Values = map[string]string{}
	if saved, ok := env.Recall("data"); ok {
		s.saved = saved.(savedData)
	}
	s.isStuck = s.saved.Writes > 50
}

func (s *stalling) Timeout(*sim.Env, any) {}

func (s *stalling) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	q := m.(kv.Request)
	if s.isStuck && s.ignores(q.Op.Kind) {
		return
	}
	reply := kv.Reply{ID: q.ID}
	if q.Op.Kind == kv.Get {
		reply.Result.Value, reply.Result.Found = s.saved.Values[q.Op.Key]
	} else {
		s.saved = savedData{maps.Clone(s.saved.Values), s.saved.Writes + 1}
		s.saved.Values[q.Op.Key] = q.Op.Value
		env.Persist("data", s.saved)
	}
	env.Barrier() // a get must not show a put that a crash can still undo
	env.Send(from, reply)
}

func (t *recordingT) Logf(format string, args ...any) { t.log += fmt.Sprintf(format, args...) }
func (t *recordingT) Log(args ...any)                 { t.log += fmt.Sprint(args...) }

func huntStore(t *testing.T, servers sim.Config, clients kv.Clients) *recordingT {
	t.Setenv("TMPDIR", t.TempDir())
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, kv.WithClients(servers, clients), simtest.HuntOptions{NoDuplicates: true, Events: 60_000})
	return recorder
}

func TestProgressFindsAStoreThatStops(t *testing.T) {
	long.Only(t, "minimizes a failure")
	for missing, ignores := range map[string]func(kv.Kind) bool{
		"write": kv.Kind.Writes,
		"read":  func(k kv.Kind) bool { return !k.Writes() },
	} {
		hunt := huntStore(t, stallingStore(ignores), kv.Clients{Progress: true})
		require.Contains(t, hunt.failure, "has completed no "+missing+" since the faults ended")
	}
}

func TestProgressPassesAStoreThatRecovers(t *testing.T) {
	onlyGets := kv.ClientConfig{Workload: kv.Plain{Keys: 1, Think: 20 * time.Millisecond, Gets: 1}}
	for _, clients := range []kv.Clients{{}, {Model: "read-your-writes, monotonic-reads"}, {Model: "none", Config: onlyGets}} {
		clients.Progress = true
		hunt := huntStore(t, stallingStore(nothing), clients)
		require.Empty(t, hunt.failure)
		require.NotContains(t, hunt.log, "liveness was not checked")
	}
}

func TestPassWithoutLivenessSaysSo(t *testing.T) {
	hunt := huntStore(t, stallingStore(everything), kv.Clients{})
	require.Empty(t, hunt.failure)
	require.Contains(t, hunt.log, "liveness was not checked")
}

func TestProgressOfAShortWorkloadIsUndecided(t *testing.T) {
	short := kv.ClientConfig{Workload: kv.Plain{Ops: 10, Keys: 1, Think: 20 * time.Millisecond, Gets: 1, Puts: 1}}
	hunt := huntStore(t, stallingStore(nothing), kv.Clients{Progress: true, Config: short})
	require.Contains(t, hunt.failure, "undecided: the clients' workload was nearly over")
}

// tenMore is a user's own liveness property.
func tenMore() func(sim.View) error {
	before := 0
	return func(v sim.View) error {
		done := kv.CountsOf(v).OK
		if !v.FaultsEnded() {
			before = done
		}
		if done < before+10 {
			return errors.New("too few new operations")
		}
		return nil
	}
}

func TestOwnPropertyAsksWhetherTheFaultsHaveEnded(t *testing.T) {
	long.Only(t, "minimizes a failure")
	withProperty := func(ignores func(kv.Kind) bool) sim.Config {
		cfg := stallingStore(ignores)
		cfg.Properties = []sim.Property{{Name: "ten more", Mode: sim.Eventually, Fresh: tenMore}}
		return cfg
	}
	require.Contains(t, huntStore(t, withProperty(everything), kv.Clients{}).failure, "too few new operations")
	require.Empty(t, huntStore(t, withProperty(nothing), kv.Clients{}).failure)
}

// Without a hunt, progress before a fault must not count for the time after it.
func TestProgressIsCheckedAfterTheLastScheduledFault(t *testing.T) {
	restart := sim.Schedule{
		{Time: sim.Time(2 * time.Second), Action: sim.Crash{Node: 0}},
		{Time: sim.Time(3 * time.Second), Action: sim.Recover{Node: 0}},
	}
	for want, ignores := range map[sim.Verdict]func(kv.Kind) bool{sim.Pass: nothing, sim.Liveness: everything} {
		cfg := stallingStore(ignores)
		cfg.Faults = []sim.Fault{restart}
		require.Equal(t, want, runFor(5*time.Second, kv.WithClients(cfg, kv.Clients{Progress: true})).Verdict)
		require.Equal(t, want, runFor(5*time.Second, kv.WithClients(cfg, kv.Clients{Progress: true, Model: "causal"})).Verdict)

		cfg.Properties = []sim.Property{{Name: "ten more", Mode: sim.Eventually, Fresh: tenMore}}
		require.Equal(t, want, runFor(5*time.Second, kv.WithClients(cfg, kv.Clients{})).Verdict)
	}
}
