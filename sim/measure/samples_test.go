package measure

import (
	"math/rand/v2"
	"testing"
	"time"

	"lightcone/internal/testkit/mutants"

	"github.com/stretchr/testify/require"
)

// Merging packed samples gives the histogram of all their durations.
func TestPackedSamplesMerge(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var all, merged Samples
	for run := range 5 {
		s := Samples{Censored: run, Least: time.Duration(10-run) * time.Second}
		for range 1000 {
			d := min(time.Duration(r.ExpFloat64()*1e6), 3*time.Millisecond)
			s.Add(d)
			all.Add(d)
		}
		p := s.Pack()
		require.NoError(t, p.Check())
		within, n := p.Within(time.Millisecond)
		require.Equal(t, []float64{s.Within(time.Millisecond), 1000}, []float64{within, n})
		merged.AddPacked(p)
	}
	all.Censored, all.Least, all.Sum = 10, 6*time.Second, 0
	require.Equal(t, all, merged)
}

func FuzzPacked(f *testing.F) {
	for _, p := range []string{"", "\x00\x00", "\x00\x00\x05\x00", "\x00\x00\x05\x02\x01\x03", "\x00\x00\x05\x02\x01\x01", "\x00\x00\xff\xff\xff\xff\xff\xff\xff\xff\x7f\x01\x05\x01"} {
		mutants.Add(f, []byte(p))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if p := Packed(data); p.Check() == nil {
			var s Samples
			s.AddPacked(p)
			require.GreaterOrEqual(t, s.Quantile(0), time.Duration(0))
			require.LessOrEqual(t, s.Quantile(0), s.Quantile(1))
		}
	})
}
