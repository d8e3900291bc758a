package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// silent is a Liar that drops every message.
var silent = teller(func(*sim.Packet, *sim.Rand) []sim.Told { return nil })

// The events of each condition and of a lie carry an Impairment.
func TestEventsCarryTheirImpairment(t *testing.T) {
	for _, name := range []string{"", "x"} {
		for _, a := range []sim.Action{
			sim.OmitSends{Name: name, Node: 1, P: 0.5}, sim.OmitReceives{Name: name, Node: 1, P: 0.5}, sim.Slow{Name: name, Node: 1, Factor: 2},
			sim.FailRequests{Name: name, Node: 1, P: 1}, sim.Drift{Name: name, Node: 1, PPM: 9}, sim.SlowDisk{Name: name, Node: 1, Factor: 2}, sim.FullDisk{Name: name, Node: 1},
			sim.LoseWrites{Name: name, Node: 1, P: 1}, sim.TearWrites{Name: name, Node: 1, P: 1}, sim.Disturb{Name: name, Loss: 0.1},
			sim.Lie{Name: name, Node: 1, How: "l"},
		} {
			rec := &recording{}
			run(t, sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &pulse{} }, Until: at(9), Liars: map[string]sim.Liar{"l": silent},
				Faults: []sim.Fault{sim.Schedule{{Time: at(1), Action: a}, {Time: at(2), Action: sim.Heal{Name: name}}}}, Observers: []sim.Observer{rec}})
			require.Len(t, rec.of(sim.Custom), 2, a)
			start, end := rec.of(sim.Custom)[0].Impairment, rec.of(sim.Custom)[1].Impairment
			require.Equal(t, name, start.Name)
			require.Equal(t, &sim.Impairment{Type: start.Type, Name: name, Healed: true}, end)
			require.True(t, start.Starts() && end.Ends())
		}
	}
}
