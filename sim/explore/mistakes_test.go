//go:build !js

package explore_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// valueTaker adopts the value that n0 picks at random.
type valueTaker struct{ Value int }

func (p *valueTaker) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Broadcast(1 + env.Rand().IntN(2))
	}
}

func (p *valueTaker) Timeout(*sim.Env, any)                           {}
func (p *valueTaker) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { p.Value = m.(int) }

func searchValueTakers(t *testing.T, untimed bool, p sim.Property) error {
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &valueTaker{} }, Properties: []sim.Property{p}}
	r, err := explore.Search(cfg, explore.Options{Untimed: untimed})
	require.NoError(t, err)
	return r.Err()
}

func TestOnChangeWithoutVersionsIsChecked(t *testing.T) {
	for _, untimed := range []bool{false, true} {
		err := searchValueTakers(t, untimed, sim.Property{Name: "undecided", OnChange: true, Check: func(v sim.View) error {
			if p, up := v.Process(1).(*valueTaker); up && p.Value != 0 {
				return errors.New("n1 has a value")
			}
			return nil
		}})
		require.ErrorContains(t, err, "n1 has a value")
		require.NotContains(t, err.Error(), "Remembering")
	}
}

func TestStateOutsideAPropertyIsNamed(t *testing.T) {
	chosen := 0
	err := searchValueTakers(t, true, sim.Property{Name: "agreement", Check: func(v sim.View) error {
		if p, up := v.Process(1).(*valueTaker); up && p.Value != 0 {
			if chosen != 0 && chosen != p.Value {
				return errors.New("two values")
			}
			chosen = p.Value
		}
		return nil
	}})
	require.ErrorContains(t, err, "variable chosen, and so give a wrong verdict; use sim.Remembering")
}
