package explore_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// A lock server grants the lock, and records that by a message to itself.
type lockServer struct{ Taken, Holds bool }

func (p *lockServer) Init(env *sim.Env) {
	if env.ID() > 0 {
		env.Send(0, "acquire")
	}
}

func (p *lockServer) Timeout(*sim.Env, any) {}

func (p *lockServer) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch {
	case m == "acquire" && !p.Taken:
		env.Send(from, "granted")
		env.Send(0, "taken")
	case m == "taken":
		p.Taken = true
	case m == "granted":
		p.Holds = true
	}
}

func TestRequestOvertakesAMessageToSelf(t *testing.T) {
	cfg := world(3, lockServer{}, forbid("two holders", func(v sim.View) bool {
		return v.Up(1) && v.Up(2) && v.Process(1).(*lockServer).Holds && v.Process(2).(*lockServer).Holds
	}))
	require.True(t, engineFails(t, cfg))
	r := search(t, cfg, untimedSearch)
	require.ErrorContains(t, r.Err(), "n0 has not yet handled its message to itself")
	require.Equal(t, withTies, r.Untimed.FoundIn)

	cfg.Processor = func(sim.NodeID) sim.Processor { return sim.FixedCosts{Receive: time.Millisecond} }
	r = search(t, cfg, untimedSearch)
	require.Equal(t, sim.Violation, r.Verdict)
	require.Contains(t, fmt.Sprint(r.Fixed), "leaves out the processor")
}

// Node 0 causes an event and then sends itself a message. It is broken if the event comes first.
func TestOnlyWhatIsDueOvertakesAMessageToSelf(t *testing.T) {
	for name, c := range map[string]struct {
		cause     func(*sim.Env)
		overtakes bool
	}{
		"response":   {func(env *sim.Env) { env.Send(1, "request") }, false},
		"new timer":  {func(env *sim.Env) { env.After(time.Second, "event") }, false},
		"zero timer": {func(env *sim.Env) { env.After(0, "event") }, true},
	} {
		cfg := actors(2, actor{
			init: func(_ *actor, env *sim.Env) {
				if env.ID() == 0 {
					env.After(time.Second, "begin")
				}
			},
			timeout: func(a *actor, env *sim.Env, tag any) {
				if tag == "event" {
					a.isBroken = a.count == 0
					return
				}
				c.cause(env)
				env.Send(0, "own")
			},
			receive: func(a *actor, env *sim.Env, _ sim.NodeID, m sim.Message) {
				switch m {
				case "own":
					a.count++
				case "request":
					env.Send(0, "event")
				case "event":
					a.isBroken = a.count == 0
				}
			},
		})
		require.Equal(t, c.overtakes, engineFails(t, cfg), name)
		r := search(t, cfg, untimedSearch)
		require.Equal(t, c.overtakes, r.Err() != nil, name)
		require.Equal(t, c.overtakes, r.Untimed.FoundIn == withTies, name)
	}
}
