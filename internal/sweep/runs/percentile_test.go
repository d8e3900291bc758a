package runs

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim/measure"
)

// tailTable returns a table with one point per function. Each run has the p99 of n durations sampled from that
// function. It also returns all durations of the first point, sorted, in milliseconds.
func tailTable(trial uint64, runs, n int, points ...func(r *rand.Rand, run int) float64) (t *Table, first []float64) {
	t = &Table{Measures: []Measure{{"latency, p99", "ms"}}}
	for point, draw := range points {
		t.Points = append(t.Points, []int{})
		for run := range runs {
			r := rand.New(rand.NewPCG(trial, uint64(run)))
			var s measure.Samples
			for range n {
				ms := draw(r, run)
				if s.Add(time.Duration(ms * 1e6)); point == 0 {
					first = append(first, ms)
				}
			}
			t.Rows = append(t.Rows, Row{Point: point, Seed: uint64(run), Values: []float64{float64(s.Quantile(0.99)) / 1e6}, Percentiles: []Percentile{{0.99, s.Pack()}}})
		}
	}
	slices.Sort(first)
	return t, first
}

func exponential(mean float64) func(*rand.Rand, int) float64 {
	return func(r *rand.Rand, _ int) float64 { return mean * r.ExpFloat64() }
}

// One run in ten is slow. The pooled p99 lies within the slow runs, far above the mean of the per-run p99s.
func TestPooledPercentileIsThatOfAllSamples(t *testing.T) {
	table, all := tailTable(1, 40, 500, func(r *rand.Rand, run int) float64 {
		if run%10 == 0 {
			return 100 * r.ExpFloat64()
		}
		return r.ExpFloat64()
	})
	e := table.Estimate(0, 0, Mean, Confidence)
	require.InEpsilon(t, all[len(all)*99/100], e.Value, 1.0/32)
	require.True(t, e.Low < 100*math.Ln10 && 100*math.Ln10 < e.High, "%+v", e)
	require.Equal(t, Upheld, table.Judge(0, 0, Mean, Range{Low: 100 * math.Ln10, High: 100 * math.Ln10}, 0.001))

	table.Rows[3].Percentiles = nil
	e = table.Estimate(0, 0, Mean, Confidence)
	require.Less(t, e.Value, 70.0)
	require.True(t, strings.HasPrefix(e.Method, UnpooledMethod), e.Method)
}

// The interval contains the percentile even if the distribution is far narrower than a histogram bucket.
func TestPooledPercentileOfANarrowDistribution(t *testing.T) {
	for trial := range uint64(20) {
		table, _ := tailTable(trial, 20, 500, func(r *rand.Rand, _ int) float64 { return 101 + 0.01*r.ExpFloat64() })
		e, truth := table.Estimate(0, 0, Mean, Confidence), 101+0.01*math.Log(100)
		require.True(t, e.Low <= truth && truth <= e.High && e.High-e.Low < 0.2, "%+v", e)
	}
}

func TestPooledPercentileAmongCensoredSamplesIsALowerBound(t *testing.T) {
	table, _ := tailTable(1, 10, 1000, exponential(1))
	censor := func(n int) Estimate {
		s := measure.Samples{Censored: n, Least: time.Millisecond}
		s.AddPacked(table.Rows[0].Percentiles[0].Samples)
		table.Rows[0].Percentiles[0].Samples = s.Pack()
		return table.Estimate(0, 0, Mean, Confidence)
	}
	require.True(t, censor(1).Known(), "one sample cannot move it")
	e := censor(50)
	require.True(t, e.Above && !e.Known(), "%+v", e)
}

// The interval for a difference of pooled percentiles has the stated coverage, with or without common seeds, and
// detects a real difference.
func TestDifferenceOfPooledPercentiles(t *testing.T) {
	const trials = 100
	truth := 0.5 * math.Log(100)
	for name, shift := range map[string]uint64{"paired": 0, "unpaired": 100} {
		covered, seen := 0, 0
		for trial := range uint64(trials) {
			a, _ := tailTable(trial, 12, 300, exponential(1))
			b, _ := tailTable(trial+1000, 12, 300, exponential(1.5))
			for i := range b.Rows {
				b.Rows[i].Seed += shift
			}
			c, err := Compare(a, b)
			require.NoError(t, err)
			d := c.Differences[0]
			require.Equal(t, shift == 0, d.Paired)
			require.InDelta(t, b.Estimate(0, 0, Mean, Confidence).Value-a.Estimate(0, 0, Mean, Confidence).Value, d.Value, 1e-9)
			if d.Low <= truth && truth <= d.High {
				covered++
			}
			if d.Significant() {
				seen++
			}
		}
		require.GreaterOrEqual(t, covered, 93, name)
		require.GreaterOrEqual(t, seen, 80, name)
	}
}

func TestHistogramsFile(t *testing.T) {
	table, _ := tailTable(1, 3, 100, exponential(1))
	var file bytes.Buffer
	require.NoError(t, table.WriteHistograms(&file))
	bare := func() *Table {
		only := table.Only(0)
		for i := range only.Rows {
			only.Rows[i].Percentiles = nil
		}
		return only
	}
	read := bare()
	require.NoError(t, read.ReadHistograms("h", bytes.ReplaceAll(file.Bytes(), []byte("\n"), []byte("\r\n\r\n"))))
	require.Equal(t, table, read)

	err := bare().ReadHistograms("h", []byte(`{"row":3,"seed":3}
{"row":0,"seed":0,"histograms":[{"quantiles":{"other":0.5},"samples":"AAA="}]}
{"row":0,"seed":0,"histograms":[{"quantiles":{"latency, p99":1},"samples":"AAA="}]}
{"row":0,"seed":0,"histograms":[{"samples":"AAAF"}]}`))
	for _, want := range []string{"h:1: row 3 with seed 3 is not among the runs", `h:2: a histogram is for "other"`, "h:3: the quantile", "h:4: the histogram is corrupt"} {
		require.ErrorContains(t, err, want)
	}
}
