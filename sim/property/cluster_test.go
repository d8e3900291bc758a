package property_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

// voter begins a round at one tick, and votes at the next.
type voter struct {
	forgetsVote bool
	state       stamped
}

func (p *voter) Promised() (uint64, int)                   { return uint64(p.state.Stamp), p.state.Value }
func (p *voter) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (p *voter) Init(env *sim.Env) {
	saved, _ := env.Recall("state")
	p.state, _ = saved.(stamped)
	env.After(10*time.Millisecond, nil)
}

func (p *voter) Timeout(env *sim.Env, _ any) {
	env.After(10*time.Millisecond, nil)
	votes := p.state.Value == 0
	if votes {
		p.state.Value = 1 + env.Rand().IntN(3)
	} else {
		p.state = stamped{Stamp: p.state.Stamp + 1}
	}
	if !votes || !p.forgetsVote {
		env.Persist("state", p.state)
	}
}

func TestPromisesKeptAllowsOnlyTheLossOfAWriteInFlight(t *testing.T) {
	failure := func(model voter) string {
		return hunted(t, sim.Config{
			Nodes:      1,
			New:        func(sim.NodeID) sim.Process { return new(model) },
			Properties: []sim.Property{property.PromisesKept((*voter).Promised)},
		}, simtest.Everyday).failure
	}
	require.Empty(t, failure(voter{}))
	require.Regexp(t, `n0 has no choice in round \d+, but n0 had the choice \d in round \d+ at`, failure(voter{forgetsVote: true}))
}

// follower takes the length of its log from the heartbeats of n0.
type follower struct {
	reached []sim.NodeID // by n0
	members []sim.NodeID // as n0 knows them; the others never learn of a change
	length  uint64
	leads   bool
}

func (f *follower) Applied() (uint64, []int)                        { return f.length, nil }
func (f *follower) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { f.length = m.(uint64) }

func (f *follower) Init(env *sim.Env) {
	if f.leads = env.ID() == 0; f.leads {
		env.After(10*time.Millisecond, nil)
	}
}

func (f *follower) Timeout(env *sim.Env, _ any) {
	f.length++
	for _, id := range f.reached {
		env.Send(id, f.length)
	}
	f.Init(env)
}

func (f *follower) Membership() (uint64, []sim.NodeID) {
	if f.leads {
		return 2, f.members
	}
	return 1, []sim.NodeID{0, 1, 2}
}

// excusing is a fault that keeps n0 cut off from some nodes, and calls n0 the faulty one, as a hunt may.
type excusing struct{ sim.Fault }

func (e excusing) CloneFault() sim.Fault                    { return excusing{e.Fault.(sim.FaultCloner).CloneFault()} }
func (excusing) IsScreening() bool                          { return true }
func (excusing) LastStep() sim.Time                         { return sim.Never }
func (excusing) ScreenAction(*sim.Control, sim.Action) bool { return false }
func (excusing) Excuses(id sim.NodeID) bool                 { return id == 0 }

func TestLogGrowsWaitsOnlyForNodesThatCanKeepUp(t *testing.T) {
	type nodes = []sim.NodeID
	for name, c := range map[string]struct {
		follower
		cutOff nodes
		want   sim.Verdict
	}{
		"a node has left":           {follower{reached: nodes{1}, members: nodes{0, 1}}, nil, sim.Pass},
		"a member is left out":      {follower{reached: nodes{1}, members: nodes{0, 1, 2}}, nil, sim.Liveness},
		"IDs count from 1":          {follower{reached: nodes{1, 2}, members: nodes{1, 2, 3}}, nil, sim.Panicked},
		"one link stays cut":        {follower{reached: nodes{1, 2}}, nodes{2}, sim.Pass},
		"only the leader has grown": {follower{reached: nodes{1, 2}}, nodes{1, 2}, sim.Liveness},
		"another link is unused":    {follower{reached: nodes{2}}, nodes{2}, sim.Liveness},
	} {
		cfg := sim.Config{
			Nodes:      3,
			New:        func(sim.NodeID) sim.Process { return new(c.follower) },
			Until:      sim.Time(time.Second),
			Properties: []sim.Property{property.LogGrows((*follower).Applied)},
		}
		if c.cutOff != nil {
			cfg.Faults = []sim.Fault{excusing{sim.Schedule{{Time: 1, Action: sim.Cut{From: nodes{0}, To: c.cutOff}}}}}
		}
		w, err := sim.New(cfg)
		require.NoError(t, err)
		require.Equal(t, c.want, w.Run().Verdict, name)
	}
}
