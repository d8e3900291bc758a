package measure

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestMergeGivesTheHistogramOfAllDurations(t *testing.T) {
	const timeout = 3 * time.Millisecond
	r := rand.New(rand.NewPCG(1, 2))
	var all, merged Histogram
	for _, n := range []int{0, 1, 10, 1000} {
		var part Histogram
		for range n {
			d := min(time.Duration(r.ExpFloat64()*1e6), timeout)
			part.Add(d)
			all.Add(d)
		}
		merged.Merge(&part)
	}
	require.Equal(t, all, merged)
}
