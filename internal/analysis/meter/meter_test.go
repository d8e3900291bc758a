package meter_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// silent is a process that does nothing.
type silent struct{}

func (silent) Init(*sim.Env) {}

func (silent) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (silent) Timeout(*sim.Env, any) {}

// Metrics that a user's protocol reads from its processes at the end still count, and are marked with the period that
// they cover.
func TestAMeterOfMeasuresAlone(t *testing.T) {
	in := declare.Instance{
		New: func(sim.NodeID) sim.Process { return silent{} },
		Measures: func(v sim.View) []declare.Measure {
			return []declare.Measure{{Name: "nodes", Unit: "nodes", Value: float64(v.Nodes()), N: 1}}
		},
	}
	w, err := sim.New(sim.Config{Nodes: 3, New: in.New})
	require.NoError(t, err)
	defer w.Close()
	m := meter.New(in, w)
	require.Equal(t, []declare.Measure{{Name: "nodes", Unit: "nodes", Value: 3, N: 1}}, m.Measures())
	m.Begin()
	require.True(t, m.Measures()[0].WholeRun)
}
