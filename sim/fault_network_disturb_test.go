package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestADisturbanceIsOfItsLinksAndItsTime(t *testing.T) {
	plain, _ := pulses(t, 3, at(1000))
	d := sim.Disturb{Name: "d", From: []sim.NodeID{0}, To: []sim.NodeID{1}, OneWay: true, Loss: .4, Delay: 3 * unit, Jitter: unit}
	rec, r := pulses(t, 3, at(1000), sim.At{Time: 0, Action: d}, sim.At{Time: at(501), Action: sim.Heal{Name: "d"}})
	was := ends(plain)
	for m, cause := range ends(rec) {
		if m.From != 0 || m.To != 1 || m.K > 501 {
			require.Equal(t, was[m], cause)
		}
	}
	require.InDelta(t, 200, r.Stats.Dropped[sim.Loss], 4*11, "a binomial of 500, .4 each")
	for _, e := range rec.of(sim.Deliver) {
		late := e.Time - at(int(e.K)) - sim.Time(sim.ConstantDelay(time.Millisecond))
		if e.From == 0 && e.To == 1 && e.K < 501 {
			require.GreaterOrEqual(t, late, at(3))
			require.LessOrEqual(t, late, at(4))
		} else if e.K > 502 {
			require.Zero(t, late)
		}
	}
}
