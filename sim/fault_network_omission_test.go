package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestOmissionsAreTheOneNodesAndNobodyElses(t *testing.T) {
	plain, _ := pulses(t, 3, at(2000))
	for name, act := range map[string]sim.Action{
		"send":    sim.OmitSends{Name: "o", Node: 1, P: .3},
		"receive": sim.OmitReceives{Name: "o", Node: 1, P: .3},
	} {
		t.Run(name, func(t *testing.T) {
			rec, r := pulses(t, 3, at(2000), sim.At{Time: at(500), Action: act}, sim.At{Time: at(1500), Action: sim.Heal{Name: "o"}})
			was, omitted := ends(plain), 0
			for m, cause := range ends(rec) {
				if cause != sim.Omission {
					require.Equal(t, was[m], cause)
					continue
				}
				omitted++
				if name == "send" {
					require.Equal(t, sim.NodeID(1), m.From)
				} else {
					require.Equal(t, sim.NodeID(1), m.To)
				}
			}
			require.EqualValues(t, omitted, r.Stats.Dropped[sim.Omission])
			require.InDelta(t, 600, omitted, 4*20.5, "a binomial of 2000 messages, .3 each") // sd sqrt(2000 x .3 x .7) = 20.5
			for _, e := range rec.of(sim.Drop) {
				require.GreaterOrEqual(t, e.At, at(500))
				require.LessOrEqual(t, e.At, at(1501))
			}
		})
	}
}

func TestOmissionsAreCountedAndAimed(t *testing.T) {
	_, r := pulses(t, 3, at(100), sim.At{Time: 0, Action: sim.OmitSends{Node: 0, P: 1, Max: 7}})
	require.EqualValues(t, 7, r.Stats.Dropped[sim.Omission])
	rec, _ := pulses(t, 3, at(100), sim.At{Time: 0, Action: sim.OmitReceives{Node: 2, P: 1, Peers: []sim.NodeID{1}}})
	for m, cause := range ends(rec) {
		require.Equal(t, m.From == 1 && m.To == 2, cause == sim.Omission, "%v", m)
	}
}
