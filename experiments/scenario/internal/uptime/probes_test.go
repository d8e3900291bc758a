package uptime

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Probes that are counted in bulk have the same distribution as individually simulated ones. Their number matches the
// rate, and their success share matches the uptime, within four standard errors.
func TestManyProbes(t *testing.T) {
	const hour = 3600 * sim.Time(1e9)
	r := &measure.Report{Span: measure.Span{To: 1000 * hour}, Outages: []measure.Outage{{Span: measure.Span{From: 10 * hour, To: 110 * hour}}}}
	for _, c := range []struct{ rate, want float64 }{{0.1, 360_000}, {10, 36e6}, {1000, maxProbes}, {1e9, maxProbes}} {
		total := map[int]bool{}
		for seed := range uint64(5) {
			p := &Run{Seed: seed}
			got := p.probe(r, c.rate)
			n := float64(got.Served + got.Refused)
			require.InDelta(t, c.want, n, 4*math.Sqrt(c.want), c.rate)
			require.InDelta(t, 0.9, got.Availability(), 4*math.Sqrt(0.09/n), c.rate)
			require.Equal(t, got, p.probe(r, c.rate))
			total[got.Served+got.Refused] = true
		}
		require.Len(t, total, 5, "the seed draws them")
	}
	require.Equal(t, measure.Probes{}, (&Run{}).probe(r, 0))
	r.Outages = nil
	require.Zero(t, (&Run{}).probe(r, 10).Refused)
}
