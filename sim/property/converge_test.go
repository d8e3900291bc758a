package property_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

type stamped struct{ Stamp, Value int }

// register broadcasts each write, and repairs the lost ones by gossip.
type register struct {
	noTieBreak, noGossip bool
	limit                int // of writes; 0 means none

	value   stamped
	writes  int
	stopped bool
}

func (r *register) Stop()          { r.stopped = true }
func (r *register) Value() stamped { return r.value }

func (r *register) Init(env *sim.Env) {
	env.After(env.Rand().Duration(50*time.Millisecond, 150*time.Millisecond), nil)
}

func (r *register) Timeout(env *sim.Env, _ any) {
	r.Init(env)
	writes := !r.stopped && (r.limit == 0 || r.writes < r.limit)
	if writes {
		r.writes++
		r.value = stamped{r.value.Stamp + 1, env.Rand().IntN(1e9)}
	}
	if writes || !r.noGossip {
		env.Broadcast(r.value)
	}
}

func (r *register) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	theirs := m.(stamped)
	winsTie := theirs.Stamp == r.value.Stamp && theirs.Value > r.value.Value && !r.noTieBreak
	if theirs.Stamp > r.value.Stamp || winsTie {
		r.value = theirs
	}
}

func registers(model register, properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return new(model) }, Properties: properties}
}

func (t *recordingT) Logf(format string, args ...any) { t.log += fmt.Sprintf(format, args...) }

func hunted(t *testing.T, cfg sim.Config, also simtest.FaultSet) *recordingT {
	t.Setenv("TMPDIR", t.TempDir())
	recorder := &recordingT{T: t}
	simtest.Hunt(recorder, cfg, simtest.HuntOptions{Also: also, Events: long.Size[uint64](20_000, 300_000)})
	return recorder
}

func TestConvergenceDoesNotDependOnTheWorkload(t *testing.T) {
	converges := property.ConvergesAfter((*register).Stop, (*register).Value)
	for _, limit := range long.Size([]int{0}, []int{0, 3, 100}) {
		correct := hunted(t, registers(register{limit: limit}, converges), simtest.Everyday)
		require.Empty(t, correct.failure)
		require.NotContains(t, correct.log, "cannot see")
		for _, wrong := range []register{{limit: limit, noTieBreak: true}, {limit: limit, noGossip: true}} {
			require.Contains(t, hunted(t, registers(wrong, converges), 0).failure, `"the replicas converge" violated`)
		}
	}
}

func TestConvergesSaysWhatItCannotSee(t *testing.T) {
	recorder := hunted(t, registers(register{noGossip: true}, property.Converges((*register).Value)), 0)
	require.Empty(t, recorder.failure)
	require.Contains(t, recorder.log, "later writes hide")
}

func TestConvergenceSharesAHuntWithOtherLiveness(t *testing.T) {
	long.Only(t, "whole hunts")
	converges := property.ConvergesAfter((*register).Stop, (*register).Value)
	grows := property.LogGrows(func(r *register) (uint64, []int) { return uint64(r.value.Stamp), nil })
	require.Empty(t, hunted(t, registers(register{}, converges, grows), 0).failure)
	require.Contains(t, hunted(t, registers(register{noGossip: true}, converges, grows), 0).failure, `"the replicas converge" violated`)

	ends := sim.Property{Name: "many writes", Mode: sim.Eventually, Ends: true, Check: func(v sim.View) error {
		if r, up := v.Process(0).(*register); up && r.value.Stamp >= 100 {
			return nil
		}
		return errors.ErrUnsupported
	}}
	require.Empty(t, hunted(t, registers(register{}, converges, ends), 0).failure)

	never := sim.Property{Name: "never", Mode: sim.Eventually, Check: func(sim.View) error { return errors.ErrUnsupported }}
	require.Contains(t, hunted(t, registers(register{}, converges, never), 0).failure, `"never" violated`)
}

func TestConvergenceExcusesAFaultyMinority(t *testing.T) {
	converges := property.ConvergesAfter((*register).Stop, (*register).Value)
	require.Empty(t, hunted(t, registers(register{}, converges), simtest.LastingFaults).failure)
}

func TestHuntThatComparedNothingIsUndecided(t *testing.T) {
	for _, p := range []sim.Property{
		property.LogsAgree(func(*register) (uint64, []int) { return 1, nil }),
		property.LogsAgree(func(*register) (uint64, []int) { return 0, []int{0} }), // a state machine without any command
		property.DecisionsAgree(func(*register) (int, bool) { return 0, false }),
		property.Converges((*register).Value),
	} {
		want := fmt.Sprintf("undecided: %q checked nothing", p.Name)
		p.Name = "renamed"
		require.Contains(t, hunted(t, registers(register{stopped: true}, p), 0).failure, want)
	}
}

// loner decides after its first timer if it is among the deciders.
type loner struct {
	deciders   int
	hasDecided bool
}

func (p *loner) Init(env *sim.Env)                         { env.After(10*time.Millisecond, nil) }
func (p *loner) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *loner) Timeout(env *sim.Env, _ any) {
	p.hasDecided = int(env.ID()) < p.deciders
	env.Broadcast("ping")
	p.Init(env)
}

func TestAgreementNeedsTwoNodesUnlessThereIsOnlyOne(t *testing.T) {
	decisions := property.DecisionsAgree(func(p *loner) (int, bool) { return 7, p.hasDecided })
	logs := property.LogsAgree(func(p *loner) (uint64, []int) {
		if p.hasDecided {
			return 0, []int{7}
		}
		return 0, nil
	})
	for _, p := range []sim.Property{decisions, logs} {
		failure := func(nodes, deciders int) string {
			newLoner := func(sim.NodeID) sim.Process { return &loner{deciders: deciders} }
			return hunted(t, sim.Config{Nodes: nodes, New: newLoner, Properties: []sim.Property{p}}, 0).failure
		}
		require.Contains(t, failure(3, 1), "checked nothing", p.Name)
		require.Empty(t, failure(3, 2), p.Name)
		require.Empty(t, failure(1, 1), p.Name)
	}
}

func TestEachPropertyOfAKindMustCompareSomething(t *testing.T) {
	always := property.DecisionsAgree(func(*register) (int, bool) { return 1, true })
	never := property.DecisionsAgree(func(*register) (int, bool) { return 0, false })
	require.Contains(t, hunted(t, registers(register{}, always, never), 0).failure, "property 2 of this kind")
}

// A follower may be cut off from only its leader, which still has a majority.
func TestCorrectRaftConvergesUnderLastingFaults(t *testing.T) {
	long.Only(t, "a whole hunt of Raft")
	factory, err := raft.Factory(raft.Config{Servers: 3, PreVote: true, CheckQuorum: true})
	require.NoError(t, err)
	cfg := kv.WithClients(sim.Config{Nodes: 3, New: factory}, kv.Clients{Config: kv.ClientConfig{Tokens: true}})
	cfg.Properties = append(cfg.Properties, property.ConvergesAfter((*kv.Client).Stop, (*raft.Process).Applied))
	simtest.Hunt(t, cfg, simtest.HuntOptions{Also: simtest.LastingFaults, Events: 2_000_000})
}

func TestLastingFaultsHideNoDivergence(t *testing.T) {
	converges := property.ConvergesAfter((*register).Stop, (*register).Value)
	failure := hunted(t, registers(register{noGossip: true}, converges), simtest.LastingFaults).failure
	require.Contains(t, failure, `"the replicas converge" violated`)
}
