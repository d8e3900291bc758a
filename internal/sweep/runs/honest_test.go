package runs

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// Two runs do not uphold a value far outside their interval. Twenty runs do not refute one of many expectations just
// because it falls outside by chance.
func TestFewRunsDoNotAgreeWithEverything(t *testing.T) {
	few := rowsOf("of operations", 0.949, 0.951)
	for _, expected := range []Range{exactly(0.2), {Low: 0.9999, High: math.Inf(1)}} {
		require.Equal(t, Untold, few.Judge(0, 0, Mean, expected, 0.0005), "%+v", expected)
	}
	require.Equal(t, Upheld, few.Judge(0, 0, Mean, exactly(0.96), 0.0005))
	many := runs(rand.New(rand.NewPCG(31, 32)), 20, "", (*rand.Rand).NormFloat64)
	e := many.Estimate(0, 0, Mean, Confidence)
	require.Equal(t, Upheld, many.Judge(0, 0, Mean, exactly(e.High+0.1*(e.High-e.Low)), 0.001/288))
}

// rowsOf returns a point whose runs have the given values.
func rowsOf(unit string, values ...float64) *Table {
	t := &Table{Points: [][]int{{}}, Measures: []Measure{{"x", unit}}}
	for i, x := range values {
		t.Rows = append(t.Rows, Row{Seed: uint64(i), Digest: fmt.Sprintf("%016x", i), Values: []float64{x}})
	}
	return t
}

func TestTwoEqualRunsAreNotCertain(t *testing.T) {
	two := rowsOf("s", 0.4667, 0.4667)
	require.False(t, two.Estimate(0, 0, Mean, Confidence).Known())
	two.Rows[1].Digest = two.Rows[0].Digest
	require.True(t, two.Estimate(0, 0, Mean, Confidence).Known(), "nothing was left to chance")
	require.True(t, rowsOf("s", 1, 1, 1, 1, 1).Estimate(0, 0, Mean, Confidence).Known())
	d := paired(seeded([]float64{1, 2}), seeded([]float64{2, 3}))
	require.False(t, d.Significant(), "the sign test gives two pairs 0.5")
}

func TestMeansOfWhatIsNeverNegativeStayAboveZero(t *testing.T) {
	require.Equal(t, 0.0, rowsOf("ms", 22, 25, 24, 2200).Estimate(0, 0, Mean, Confidence).Low)
	require.Less(t, rowsOf("ms", -1, 25, 24, 2200).Estimate(0, 0, Mean, Confidence).Low, 0.0)
}

// One of three runs has nearly all of the downtime. On the log-odds scale, the interval would begin at 1e-20.
func TestShareThatOneRunDominatesHasAWideInterval(t *testing.T) {
	table := rowsOf("of the time", 1, 1, 1)
	for i, down := range []float64{1e-8, 1e-7, 10} {
		table.Rows[i].Parts, table.Rows[i].Wholes = []float64{100 - down}, []float64{100}
	}
	e := table.Estimate(0, 0, Mean, Confidence)
	const downtime = 10.0 / 300
	require.Greater(t, 1-e.Low, limitOfOne*downtime, "one outage of known length already allows this much")
	require.Less(t, 1-e.Low, 20*downtime)
	require.InEpsilon(t, 0.025*downtime, 1-e.High, 1e-6, "Markov's inequality")
}

func TestStatisticsOfLowerBoundsAreLowerBounds(t *testing.T) {
	table := rowsOf("ms", 10, 20, 30, 40, 300)
	table.Rows[4].Above = []bool{true}
	require.True(t, table.Estimate(0, 0, Mean, Confidence).Above)
	require.True(t, table.Estimate(0, 0, Max, Confidence).Above)
	require.False(t, table.Estimate(0, 0, Median, Confidence).Above, "whatever the last is, the third is in the middle")
	require.False(t, table.Estimate(0, 0, Min, Confidence).Above)
	require.True(t, table.Cell(0, 0).P99.Above)
}

// Nine of ten runs have no downtime. Pooled, the ten runs have three nines.
func TestNinesAreThoseOfAllRunsTogether(t *testing.T) {
	table := rowsOf("nines", 2, math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN())
	for i := range table.Rows {
		table.Rows[i].Parts, table.Rows[i].Wholes = []float64{0}, []float64{100}
	}
	table.Rows[0].Parts[0] = 1
	require.InDelta(t, 3, table.Estimate(0, 0, Mean, Confidence).Value, 1e-12)
	table.Rows[1].Parts[0] = 1
	e := table.Estimate(0, 0, Mean, Confidence)
	require.InDelta(t, -math.Log10(0.002), e.Value, 1e-12)
	require.True(t, e.Low < e.Value && e.Value < e.High, "%+v", e)
}
