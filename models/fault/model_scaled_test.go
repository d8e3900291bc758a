package fault

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
)

func pausing(up, down dist.Dist) Model {
	return Model{Until: sim.Time(1000 * time.Second), Laws: []Law{Mix{Kinds: []Share{{Kind: Pause}}, Up: up, Down: down}}}
}

func TestScaledRaisesExponentialRates(t *testing.T) {
	m := pausing(dist.Exponential{Mean: 1e9}, dist.Constant{Value: 1})
	count := func(m Model) float64 { return float64(len(draw(t, m, 1, 3)) / 2) }
	require.InDelta(t, 4000, count(m.Scaled(0.25, 1).(Model)), 4*math.Sqrt(4000))
	require.InDelta(t, 1000, count(m), 4*math.Sqrt(1000), "the original is unchanged")
}

// Constant times are how a test keeps its faults apart without a budget.
func TestScaledKeepsOtherDistributions(t *testing.T) {
	m := pausing(dist.Constant{Value: 2e9}, dist.Uniform{Lo: 5e8, Hi: 1e9})
	require.Equal(t, draw(t, m, 1, 3), draw(t, m.Scaled(0.1, 0.1).(Model), 1, 3))
}
