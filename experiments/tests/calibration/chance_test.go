package calibration

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/stats"
	"lightcone/internal/testkit/tier"
)

// hasNewSeeds reports whether the samples differ from the usual ones. The usual samples must meet the limits themselves.
// New samples fail only if they show that a true rate is beyond its limit.
func hasNewSeeds() bool { return tier.Offset() != 0 }

// maxByChance returns the highest count that is plausible in n trials of an event with the probability p.
func maxByChance(n int, p float64) int {
	const implausible = 1e-5 // a calibration tests about a thousand counts, and should rarely fail by chance
	if p == 0 || p == 1 {
		return n * int(p)
	}
	tail := 0.0
	for k := n; k > 0; k-- {
		tail += stats.BinomialMass(k, n, p)
		if tail > implausible {
			return k
		}
	}
	return 0
}

func TestMostByChance(t *testing.T) {
	// Of the 2^20 outcomes of twenty coins, one has 20 heads, and 21 have at least 19.
	require.Equal(t, 19, maxByChance(20, 0.5))
	require.Equal(t, 0, maxByChance(20, 0))
	require.Equal(t, 20, maxByChance(20, 1))
}
