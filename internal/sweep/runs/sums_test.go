package runs

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// mixed returns a sweep with one ratio metric between two plain metrics.
func mixed() *Table {
	t := ratioTable(rand.New(rand.NewPCG(3, 1)), ratioDistributions()[0], 6, 2, 0)
	t.Measures = []Measure{{"terms", ""}, t.Measures[0], {"latency", "ms"}}
	for i := range t.Rows {
		r := &t.Rows[i]
		r.Values = []float64{float64(i), r.Values[0], math.NaN()}
		r.Parts, r.Wholes = []float64{math.NaN(), r.Parts[0], math.NaN()}, []float64{math.NaN(), r.Wholes[0], math.NaN()}
	}
	return t
}

func TestSumsComeBackFromAFile(t *testing.T) {
	table := mixed()
	text := csvOf(t, table)
	name := table.Measures[1].Name + " (s)"
	require.True(t, strings.HasSuffix(strings.SplitN(text, "\n", 2)[0], `latency (ms),"`+name+` (part)","`+name+` (whole)"`), text)
	read, err := ReadCSV("runs.csv", strings.NewReader(text))
	require.NoError(t, err)
	require.Equal(t, table.Measures, read.Measures)
	require.Equal(t, text, csvOf(t, read))
	for p := range table.Points {
		require.Equal(t, table.Cell(p, 1).Mean, read.Cell(p, 1).Mean)
		require.Equal(t, "ratio of sums, jackknife", read.Cell(p, 1).Mean.Method)
		require.False(t, read.Ratio(p, 0))
		require.False(t, read.Ratio(p, 2))
	}
	only := read.Only(2, 1)
	require.Equal(t, table.Cell(1, 1).Mean, only.Cell(1, 1).Mean)

	columns := table.TypedColumns()
	require.Equal(t, name+" (part)", columns[len(columns)-2].Name)
	require.Equal(t, name+" (whole)", columns[len(columns)-1].Name)
}

// A file from a release without sums is averaged and compared by its per-run values.
func TestFilesWithoutSums(t *testing.T) {
	table := mixed()
	old := *table
	old.Rows = append([]Row{}, table.Rows...)
	for i := range old.Rows {
		old.Rows[i].Parts, old.Rows[i].Wholes = nil, nil
	}
	text := csvOf(t, &old)
	require.NotContains(t, text, "part")
	read, err := ReadCSV("runs.csv", strings.NewReader(text))
	require.NoError(t, err)
	require.Nil(t, read.Rows[0].Parts)
	c, err := Compare(read, table)
	require.NoError(t, err)
	require.False(t, c.Differs())
	for _, d := range c.Differences {
		require.True(t, math.IsNaN(d.Value) || d.Value == 0, "%+v", d)
	}
}

// A column that is marked as a part but has no matching whole is an ordinary metric.
func TestAMeasureMayBeCalledPart(t *testing.T) {
	table := &Table{Points: [][]int{{}}, Measures: []Measure{{"x", ""}, {"x", "part"}},
		Rows: []Row{{Seed: 1, Verdict: "pass", Digest: "0000000000000000", Values: []float64{1, 2}}}}
	read, err := ReadCSV("runs.csv", strings.NewReader(csvOf(t, table)))
	require.NoError(t, err)
	require.Equal(t, table.Measures, read.Measures)
}
