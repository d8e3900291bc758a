package explore_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// A coordinator collects log lengths, and promotes "the longest" log. It forgets to update the maximum.
type promoter struct {
	Lengths  map[sim.NodeID]int
	Promoted bool
}

func (p *promoter) Init(env *sim.Env) {
	if p.Lengths = map[sim.NodeID]int{}; env.ID() > 0 {
		env.Send(0, int(env.ID()))
	}
}

func (p *promoter) Timeout(*sim.Env, any) {}

func (p *promoter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == "promote" {
		p.Promoted = true
	} else if p.Lengths[from] = m.(int); len(p.Lengths) == 2 {
		best, longest := sim.Nobody, 0
		for id, n := range p.Lengths {
			if n > longest {
				best = id // the bug: the result depends on the order of the map
			}
		}
		env.Send(best, "promote")
	}
}

func TestMapOrderPreventsAPass(t *testing.T) {
	cfg := world(3, promoter{}, forbid("a short log leads", func(v sim.View) bool {
		p, up := v.Process(1).(*promoter)
		return up && p.Promoted
	}))
	require.True(t, engineFails(t, cfg))
	for range 200 {
		r, err := explore.Search(cfg, untimedSearch)
		require.NoError(t, err)
		require.Contains(t, []sim.Verdict{sim.Violation, sim.Nondeterminism}, r.Verdict)
	}
}

func TestUnrepeatableHandlerIsNamed(t *testing.T) {
	calls := 0
	cfg := onTimeout(func(_ *actor, env *sim.Env) {
		calls++
		env.Persist("value", calls%8 == 0)
	})
	require.ErrorContains(t, search(t, cfg, untimedSearch).Err(), "actor.Timeout(nil) did two different things")
}
