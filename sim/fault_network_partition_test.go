package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestCutsLoseMessagesOnSendingAndOnArrival(t *testing.T) {
	tests := []struct {
		name     string
		cut      sim.Cut
		from, to sim.NodeID
		lost     bool
	}{
		{"across", sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}, 0, 2, true},
		{"across, the other way", sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}, 2, 0, true},
		{"one-way, along it", sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1}, OneWay: true}, 0, 1, true},
		{"one-way, against it", sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1}, OneWay: true}, 1, 0, false},
		{"within a side", sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}, 1, 2, false},
		{"to oneself, on both sides", sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{0, 1, 2}}, 0, 0, false},
	}
	for _, tt := range tests {
		tt.cut.Name = "x"
		for _, begins := range []string{"before sending", "on the way", "and ends on the way"} {
			t.Run(tt.name+", "+begins, func(t *testing.T) {
				var rec recording
				w := newWorld(t, sim.Config{Nodes: 3, New: cast(), Network: sim.ConstantDelay(2 * unit), Observers: []sim.Observer{&rec}})
				if begins == "before sending" {
					require.NoError(t, w.Act(tt.cut))
				}
				require.NoError(t, w.Inject(tt.from, tt.to, "m"))
				require.NoError(t, w.RunUntil(at(1)))
				require.NoError(t, w.Act(tt.cut))
				if begins == "and ends on the way" {
					require.NoError(t, w.Act(sim.Heal{Name: "another"}))
					require.False(t, w.View().Connected(0, 1))
					require.NoError(t, w.Act(sim.Heal{Name: "x"}))
					require.True(t, w.View().Connected(0, 1))
				}
				require.NoError(t, w.RunUntil(at(3)))
				lost := rec.of(sim.Drop)
				if !tt.lost || begins == "and ends on the way" {
					require.Empty(t, lost)
					require.Len(t, rec.of(sim.Deliver), 1)
					return
				}
				require.Len(t, lost, 1)
				require.Equal(t, sim.Partition, lost[0].Cause)
				want := at(2)
				if begins == "before sending" {
					want = 0
				}
				require.Equal(t, want, lost[0].At)
			})
		}
	}
}
