package simtest

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/simtest/long"
)

// tickingEcho sends a message at each tick, and may answer every message.
type tickingEcho struct{ answers bool }

func (p *tickingEcho) Init(env *sim.Env) { env.After(10*time.Millisecond, nil) }

func (p *tickingEcho) Timeout(env *sim.Env, _ any) {
	env.Broadcast(0)
	p.Init(env)
}

func (p *tickingEcho) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if p.answers {
		env.Send(from, m)
	}
}

func TestOnlyAStormEndsTheWaitForLivenessEarly(t *testing.T) {
	long.Only(t, "runs several hundred thousand events")
	never := errors.New("never")
	for _, answers := range []bool{false, true} {
		h, err := newHunter(sim.Config{
			Nodes:      2,
			New:        func(sim.NodeID) sim.Process { return &tickingEcho{answers} },
			Properties: []sim.Property{{Name: "done", Mode: sim.Eventually, Check: func(sim.View) error { return never }}},
		}, HuntOptions{TimeScale: 100 * time.Millisecond, Settle: 5 * time.Minute})
		require.NoError(t, err)
		a, err := h.run(h.trialOf(1), watch{})
		require.NoError(t, err)
		require.Equal(t, answers, h.overran(a))
		require.Less(t, a.res.Events, uint64(mostHuntEvents/10))
	}
}
