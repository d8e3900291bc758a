package document

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/sweep/runs"
)

func TestTablesAndSentencesHaveTheDigitsThatTheIntervalSupports(t *testing.T) {
	nan := math.NaN()
	const year = 365 * 24 * 3600
	for _, c := range []struct {
		unit                      string
		value, low, high          float64
		sentence, cell, intervals string
	}{
		{"of reads", 0.031686, 0.020062, 0.049703, "3.2 %", "3.2", "2.0 .. 5.0"},
		{"1/s", 201.3, 198.2, 204.4, "201/s", "201", "198 .. 204"},
		{"s", 19.9998 * year, 8.42 * year, 61.8 * year, "20 years", "20", "8.4 .. 62"},
		{"s", 99.9999 * year, nan, nan, "100 years", "100", ""},
		{"s", 0.049999999, 0.0499999985, 0.0499999995, "0.05 s", "0.05", ""},
		{"ms", 2999.99, nan, nan, "3000 ms", "3000", ""},
		{"messages", 123456, 123456, 123456, "123456 messages", "123456", ""},
		{"of the time", 0.999999, nan, nan, "99.9999 %", "99.9999", ""},
		{"of the time", 0.99931, 0.99333, 0.999928, "99.93 %", "99.93", "99.3 .. 99.993"},
		{"of the time", 0.99999995, 0.99999992, 0.99999998, "99.999995 %", "99.999995", "99.999992 .. 99.999998"},
		{"fraction", 0.99997, nan, nan, "0.99997 fraction", "0.99997", ""},
	} {
		metric := runs.Measure{Name: "load", Unit: c.unit}
		unit := UnitFor(metric, c.value)
		e := runs.Estimate{Value: c.value, Low: c.low, High: c.high}
		require.Equal(t, c.sentence, textIn(metric, unit).Value(e))
		require.Equal(t, c.cell, unit.Value(e.JSON()))
		require.Equal(t, c.intervals, unit.Interval(e.JSON()))
	}
}

func TestLopsidedIntervalKeepsTwoDigitsAtEachEnd(t *testing.T) {
	text := TextOf(runs.Measure{Name: "mistake recurrence", Unit: "s"})
	e := runs.Estimate{Value: 596, Low: 60.4, High: 5880.4}
	require.Equal(t, "600 s", text.Value(e))
	require.Equal(t, "60 to 5900", text.Interval(e))
}

func TestNinesAreNotRoundedAway(t *testing.T) {
	unit := UnitFor(runs.Measure{Unit: "of the time"})
	for nines := 3; nines <= 12; nines++ {
		share := 1 - math.Pow10(-nines)
		require.Equal(t, "99."+strings.Repeat("9", nines-2), unit.Number(&share))
	}
}

func TestTableSaysWhyThereIsNoInterval(t *testing.T) {
	for want, e := range map[string]runs.SummaryEstimate{
		"none: no event":               {Rare: true},
		"none: only 3 events":          {Rare: true, Events: 3},
		"none: the runs are too short": {TooShort: true, Above: true, Bounds: 7, Events: 3},
	} {
		require.Equal(t, want, Unit{Scale: 1}.Interval(e))
	}
}

func TestShareWithEventsInOneRunDoesNotLookExact(t *testing.T) {
	interval := func(staleReads ...float64) string {
		table := &runs.Table{Points: [][]int{{}}, Measures: []runs.Measure{{Name: "stale reads", Unit: "of reads"}}}
		for seed, stale := range staleReads {
			table.Rows = append(table.Rows, runs.Row{
				Seed:   uint64(seed),
				Values: []float64{stale / 100},
				Parts:  []float64{stale},
				Wholes: []float64{100},
			})
		}
		return Unit{Scale: 1}.Interval(table.Estimate(0, 0, runs.Mean, runs.Confidence).JSON())
	}
	require.Equal(t, "none: too few runs", interval(0, 0, 3, 0, 0))
	require.Empty(t, interval(3, 3, 3, 3, 3))
	require.Contains(t, interval(2, 3, 4, 3, 2), " .. ")
}
