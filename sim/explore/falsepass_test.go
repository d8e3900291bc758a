package explore_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// acker acknowledges a repeated request. Without a barrier, it does not wait for the write of the first one.
type acker struct {
	quiet
	hasBarrier, has, isAcked bool
}

func (a *acker) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Send(1, "put")
		env.Send(1, "put again")
	}
	_, a.has = env.Recall("x")
}

func (a *acker) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch {
	case m == "ack":
		a.isAcked = true
		return
	case !a.has:
		a.has = true
		env.Persist("x", 1)
	case a.hasBarrier:
		env.Barrier()
	}
	env.Send(from, "ack")
}

func TestWritesAreInFlightWithoutADisk(t *testing.T) {
	lost := forbid("a lost write", func(v sim.View) bool {
		server, isUp := v.Process(1).(*acker)
		return isUp && v.Process(0).(*acker).isAcked && !server.has
	})
	for name, o := range map[string]explore.Options{"untimed": {Untimed: true}, "asynchronous": {}, "synchronous": {Delay: within(ms, 2*ms)}} {
		t.Run(name, func(t *testing.T) {
			o.Budget.Crashes = 1
			o.Frail = []sim.NodeID{1}
			require.Equal(t, sim.Violation, search(t, world(2, acker{}, lost), o).Verdict)
			require.NoError(t, search(t, world(2, acker{hasBarrier: true}, lost), o).Err())
		})
	}
}

type coin struct {
	quiet
	leads bool
}

func (c *coin) Init(env *sim.Env) { c.leads = env.Rand().IntN(2) == 1 }

func TestTimedSearchThatFixesARandomChoiceNeverPasses(t *testing.T) {
	cfg := world(2, coin{}, forbid("two leaders", func(v sim.View) bool {
		other, isUp := v.Process(1).(*coin)
		return isUp && other.leads && v.Process(0).(*coin).leads
	}))
	verdicts := map[sim.Verdict]bool{}
	for cfg.Seed = range 12 {
		r := search(t, cfg, explore.Options{})
		require.False(t, r.Exhaustive)
		verdicts[r.Verdict] = true
	}
	require.Equal(t, map[sim.Verdict]bool{sim.Violation: true, sim.Undecided: true}, verdicts)
}

// poller asks for an answer until it has one. A stubborn server answers "again" forever, if "b" overtakes "a".
type poller struct {
	isStubborn, hasA, isDone bool
}

func (p *poller) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Send(1, "a")
		env.Send(1, "b")
	} else {
		env.After(ms, "wait")
	}
}

func (p *poller) Timeout(env *sim.Env, _ any) {
	if !p.isDone {
		env.After(ms, "wait")
	}
}

func (p *poller) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch {
	case m == "a":
		p.hasA = true
	case m == "b" && (p.hasA || !p.isStubborn):
		p.isDone = true
	default:
		env.Send(from, "again")
	}
}

// The server's timer can also fire forever while "b" is on its way, but such a run is unfair.
func TestFairCycleWithAnUnmetGoalIsNoPass(t *testing.T) {
	done := forbid("done", func(v sim.View) bool {
		p, isUp := v.Process(1).(*poller)
		return !isUp || !p.isDone
	})
	done.Mode = sim.Eventually
	r := search(t, world(2, poller{isStubborn: true}, done), explore.Options{})
	require.Equal(t, sim.Undecided, r.Verdict)
	require.False(t, r.Exhaustive)
	require.ErrorContains(t, r.Err(), "forever")

	require.NoError(t, search(t, world(2, poller{}, done), explore.Options{}).Err())
	require.NoError(t, search(t, world(2, poller{isStubborn: true}, done), explore.Options{FIFO: true}).Err())
}

func TestPropertyThatNeverHoldsIsNoPass(t *testing.T) {
	invariant := forbid("nothing", func(sim.View) bool { return false })
	goal := sim.Property{Name: "goal", Mode: sim.Eventually, Check: func(sim.View) error { return errors.New("not yet") }}
	r := search(t, world(2, greeter{}, invariant, goal), untimedSearch)
	require.ErrorIs(t, r.Err(), explore.ErrUndecided)
	require.False(t, r.Exhaustive)

	goal.Mode = sim.Sometimes
	for _, o := range []explore.Options{{}, untimedSearch} {
		require.ErrorContains(t, search(t, world(2, greeter{}, invariant, goal), o).Err(), `never reached "goal"`)
	}
}
