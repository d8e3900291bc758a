package runs

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMeansOfDifferentShapesAreNotCompared(t *testing.T) {
	steady := []float64{1.01, 0.98, 1.03, 0.99, 1.02}
	skewed := []float64{0.11, 0.42, 0.06, 0.25, 0.17}
	times := func(factor float64, xs []float64) (scaled []float64) {
		for _, x := range xs {
			scaled = append(scaled, factor*x)
		}
		return scaled
	}
	for name, c := range map[string]struct {
		lower, higher []float64
		areCompared   bool
	}{
		"the lower runs are skewed":   {skewed, steady, false},
		"the same in another unit":    {times(1e6, skewed), times(1e6, steady), false},
		"the higher runs never vary":  {skewed, []float64{1.5, 1.5, 1.5, 1.5, 1.5}, false},
		"no tail could close the gap": {skewed, times(100, steady), true},
		"the higher runs are skewed":  {times(0.01, steady), skewed, true},
		"both are skewed":             {skewed, times(5, skewed), true},
		"both are steady":             {steady, times(1.2, steady), true},
	} {
		table := pointsOf(c.lower, c.higher)
		rising := table.Difference(0, 0, 1)
		falling := table.Difference(0, 1, 0)
		require.Equal(t, 5, rising.Higher, name)
		require.Equal(t, 5, falling.Lower, name)
		for _, d := range []Difference{rising, falling} {
			require.Equal(t, c.areCompared, d.Significant(), name)
			require.Equal(t, !c.areCompared, d.DiffersInShape(), name)
			require.True(t, c.areCompared || d.Ordered(1-Confidence), name)
		}
	}
}

// The long tail of an availability is that of its downtime.
func TestAvailabilitiesDifferInShapeByTheirDowntimes(t *testing.T) {
	d := outageTable([]float64{10.1, 9.8, 10.3, 9.9, 10.2}, []float64{1.1, 4.2, 0.6, 2.5, 1.7}).Difference(0, 0, 1)
	require.True(t, d.DiffersInShape())
	require.Equal(t, 5, d.Higher)
}

func TestSweepsThatDifferInShapeDiffer(t *testing.T) {
	c, err := Compare(rowsOf("ms", 1.01, 0.98, 1.03, 0.99, 1.02), rowsOf("ms", 0.11, 0.42, 0.06, 0.25, 0.17))
	require.NoError(t, err)
	require.True(t, c.Differences[0].DiffersInShape())
	require.True(t, c.Differs())
}
