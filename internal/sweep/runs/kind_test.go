package runs

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim/measure"
)

// meansOf returns a point whose runs each average ten observations.
func meansOf(name, unit string, scale float64, means ...float64) *Table {
	t := rowsOf(unit, means...)
	t.Measures[0].Name = name
	for i := range t.Rows {
		r := &t.Rows[i]
		r.Values[0] *= scale
		r.Parts = []float64{10 * r.Values[0]}
		r.Wholes = []float64{10}
	}
	return t
}

func TestUnitsChangeNoInterval(t *testing.T) {
	for _, name := range []string{"takeover", "latency, mean", "mean time to failure"} {
		want := meansOf(name, "s", 1, 10, 12, 9, 30, 11).Estimate(0, 0, Mean, Confidence)
		for unit, seconds := range secondsPer {
			got := meansOf(name, unit, 1/seconds, 10, 12, 9, 30, 11).Estimate(0, 0, Mean, Confidence)
			require.InEpsilon(t, want.Low, got.Low*seconds, 1e-9, "%s in %s", name, unit)
			require.InEpsilon(t, want.High, got.High*seconds, 1e-9, "%s in %s", name, unit)
		}
	}
	want := rowsOf("of operations", 0.9, 1, 0.99, 0.97).Estimate(0, 0, Mean, Confidence)
	require.Equal(t, "ratio of sums, gamma", want.Method)
	require.Equal(t, want, rowsOf("fraction", 0.9, 1, 0.99, 0.97).Estimate(0, 0, Mean, Confidence))
}

func TestUnitChangesNoPooledPercentile(t *testing.T) {
	in := func(unit string) Estimate {
		table := rowsOf(unit, 0, 0, 0, 0)
		r := rand.New(rand.NewPCG(1, 2))
		for i := range table.Rows {
			var s measure.Samples
			for range 200 {
				s.Add(time.Duration(1e7 * r.ExpFloat64()))
			}
			table.Rows[i].Values[0] = s.Quantile(0.9).Seconds() / secondsPer[unit]
			table.Rows[i].Percentiles = []Percentile{{0.9, s.Pack()}}
		}
		return table.Estimate(0, 0, Mean, Confidence)
	}
	require.InEpsilon(t, in("ms").High, 1000*in("s").High, 1e-9)
}

func TestDeclaredKindOverridesTheSpelling(t *testing.T) {
	high := func(name string, kind measure.Kind) float64 {
		table := meansOf(name, "ms", 1, 10, 12, 9, 30, 11)
		table.Kinds = []measure.Kind{kind}
		return table.Estimate(0, 0, Mean, Confidence).High
	}
	require.Greater(t, high("latency", ""), high("takeover", ""))
	require.Equal(t, high("latency", ""), high("takeover", measure.KindLatency))
	require.Equal(t, high("takeover", ""), high("latency", measure.KindDuration))
	require.Equal(t, high("latency", ""), high("latency", "a kind of a later version"))
}
