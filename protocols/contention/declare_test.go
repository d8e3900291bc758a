package contention_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/contention"
	"lightcone/protocols/declare"
	"lightcone/protocols/declare/declaretest"
	"lightcone/protocols/meter"
	"lightcone/sim"
)

// Three clients in lockstep, with 10 ms hops, make 3 + 2 + 1 calls, half of them wasted, and finish after three rounds
// of four hops. Until then, the completion time is a lower bound.
func TestMeasuresOfContention(t *testing.T) {
	in := declaretest.Build(t, contention.Protocol(), 4, func(p *contention.Params) { p.Policy = "none" })
	w, err := sim.New(sim.Config{Nodes: 4, New: in.New, Network: sim.ConstantDelay(10 * time.Millisecond)})
	require.NoError(t, err)
	defer w.Close()
	m := meter.New(in, w)
	valuesAt := func(until time.Duration) map[string]float64 {
		return declaretest.ValuesAt(t, w, declare.Instance{Measures: func(sim.View) []declare.Measure { return m.Measures() }}, until)
	}
	early := valuesAt(119 * time.Millisecond)
	require.Equal(t, "completion time", m.Measures()[0].Name)
	require.True(t, m.Measures()[0].Above)
	require.True(t, math.IsNaN(early["calls in vain"]))
	require.Equal(t, map[string]float64{"completion time": 120, "calls": 6, "calls per client": 2, "calls in vain": 0.5}, valuesAt(time.Second))
}
