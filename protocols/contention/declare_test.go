package contention_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/contention"
	"lightcone/sim"
)

// Three clients in lockstep, with 10 ms hops, make 3 + 2 + 1 calls, half of them wasted, and finish after three rounds
// of four hops. Until then, the completion time is unknown.
func TestMeasuresOfContention(t *testing.T) {
	in := declaretest.Build(t, contention.Protocol(), 4, func(p *contention.Params) { p.Policy = "none" })
	w, err := sim.New(sim.Config{Nodes: 4, New: in.New, Network: sim.ConstantDelay(10 * time.Millisecond)})
	require.NoError(t, err)
	defer w.Close()
	early := declaretest.ValuesAt(t, w, in, 119*time.Millisecond)
	require.True(t, math.IsNaN(early["completion time"]))
	require.True(t, math.IsNaN(early["calls in vain"]))
	require.Equal(t, map[string]float64{"completion time": 120, "calls": 6, "calls per client": 2, "calls in vain": 0.5}, declaretest.ValuesAt(t, w, in, time.Second))
}
