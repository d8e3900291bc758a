package runs

import (
	"bytes"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// cutOff returns runs that measure the given durations, but end at limit.
func cutOff(limit float64, durations ...float64) *Table {
	t := rowsOf("s", durations...)
	for i := range t.Rows {
		r := &t.Rows[i]
		r.Verdict = "pass"
		if r.Values[0] > limit {
			r.Values[0] = limit
			r.Above = []bool{true}
		}
	}
	return t
}

// uptimes is like cutOff, but each run also has its uptime and its number of failures as sums.
func uptimes(limit float64, durations ...float64) *Table {
	t := cutOff(limit, durations...)
	for i := range t.Rows {
		r := &t.Rows[i]
		r.Parts = r.Values
		r.Wholes = []float64{indicator(r.Above == nil)}
		r.Unbiased = r.Above
	}
	return t
}

func TestAMeanOverLowerBoundsHasNoInterval(t *testing.T) {
	table := cutOff(5, 1, 2, 3, 4, 50, 60)
	c := table.Cell(0, 0)
	require.InDelta(t, (1+2+3+4+5+5)/6.0, c.Mean.Value, 1e-12)
	require.True(t, c.Mean.Above)
	require.Equal(t, 2, c.Mean.Bounds)
	require.False(t, c.Mean.Known())
	require.False(t, c.Median.Above)
	require.True(t, math.IsInf(c.Median.High, 1), "the interval of the median of six ends at their maximum")
	require.Equal(t, Untold, table.Judge(0, 0, Mean, exactly(c.Mean.Value), 0.001))
	require.Equal(t, Upheld, table.Judge(0, 0, Mean, Range{Low: 3, High: math.Inf(1)}, 0.001))
}

func TestUnbiasedSumsGiveAnEstimateOnceAnIntervalEnds(t *testing.T) {
	e := uptimes(5, 1, 2, 3, 4, 50, 60).Cell(0, 0).Mean
	require.InDelta(t, 20.0/4, e.Value, 1e-12)
	require.False(t, e.Above)
	require.True(t, e.Known())

	e = uptimes(5, 50, 60).Cell(0, 0).Mean
	require.Equal(t, 5.0, e.Value)
	require.True(t, e.Above)
}

func TestOnlyAMeanOverEventsMayLackRuns(t *testing.T) {
	perRun := cutOff(9, 1, 2, 3, math.NaN())
	require.False(t, perRun.Cell(0, 0).Mean.Known())
	require.Equal(t, Untold, perRun.Judge(0, 0, Mean, exactly(2), 0.001))

	perEvent := uptimes(9, 1, 2, 3, math.NaN()).Cell(0, 0).Mean
	require.True(t, perEvent.Known())
	require.Equal(t, 1, perEvent.Missing)
}

func TestADifferenceStandsOnlyIfIncompleteRunsCannotOverturnIt(t *testing.T) {
	short := cutOff(99, 1, 2, 1, 2, 1, 2)
	long := cutOff(99, 21, 22, 23, 21, 22, 23)
	bounded := cutOff(10, 9, 9, 9, 90, 90, 90)
	survivors := cutOff(99, 9, 8, 9, 8, 9, math.NaN())
	for name, c := range map[string]struct {
		first, second *Table
		stands        bool
	}{
		"up to a bound":     {short, bounded, true},
		"down from a bound": {bounded, short, true},
		"down to a bound":   {long, bounded, false},
		"up from a bound":   {bounded, long, false},
		"two bounds":        {bounded, cutOff(1, 5, 5, 5, 5, 5, 5), false},
		"survivors":         {long, survivors, false},
	} {
		t.Run(name, func(t *testing.T) {
			compared, err := Compare(c.first, c.second)
			require.NoError(t, err)
			require.Equal(t, c.stands, compared.Differs())
			d := compared.Differences[0]
			require.Equal(t, c.stands, !d.Inconclusive())
			require.Equal(t, c.stands, math.IsInf(d.High-d.Low, 1))
			require.False(t, d.Ratio.Known())
		})
	}
}

func TestLowerBoundsAreWrittenAndRead(t *testing.T) {
	for mark, table := range map[float64]*Table{1: cutOff(5, 1, 50), 2: uptimes(5, 1, 50)} {
		var b bytes.Buffer
		require.NoError(t, table.WriteCSV(&b))
		text := b.String()
		read, err := ReadCSV("runs.csv", &b)
		require.NoError(t, err)
		require.Equal(t, table.Measures, read.Measures)
		require.Equal(t, table.Rows, read.Rows)

		columns := table.TypedColumns()
		last := columns[len(columns)-1]
		require.Equal(t, "x (s) (lower bound)", last.Name)
		require.Equal(t, mark, last.Number(&table.Rows[1]))

		_, err = ReadCSV("runs.csv", strings.NewReader(strings.Replace(text, ",0\n", ",no\n", 1)))
		require.ErrorContains(t, err, `x (lower bound) is "no"`)
	}
	var b bytes.Buffer
	require.NoError(t, cutOff(5, 1, 2, 3, 50, 60).WriteSummaryCSV(&b))
	require.Regexp(t, `(?s)max,lower_bounds,mean_above,median_above,p90_above,p99_above\n.*,5,2,1,0,1,1\n$`, b.String())
}
