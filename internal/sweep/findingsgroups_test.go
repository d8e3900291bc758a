package sweep

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
)

// ofValues returns a sweep of one point, with a run for each value.
func ofValues(m runs.Measure, values ...float64) *runs.Table {
	t := &runs.Table{Measures: []runs.Measure{m}, Points: [][]int{{}}}
	for i, v := range values {
		t.Rows = append(t.Rows, runs.Row{Seed: uint64(i + 1), Verdict: "pass", Values: []float64{v}})
	}
	return t
}

func TestOnlyDistinctGroupsHaveASpread(t *testing.T) {
	mean := runs.Measure{Name: "latency, mean", Unit: "ms"}
	require.Equal(t, &runs.Spread{Low: 146, High: 310}, ofValues(mean, 147, 161, 310, 146, 160).Spread(0, 0))
	require.Equal(t, &runs.Spread{Low: 0.3, High: 1}, ofValues(shareServed, 1, 0.3, 1, 0.31, 1, 0.99).Spread(0, 0))
	require.Nil(t, ofValues(mean, 100, 100, 100, 105, 105).Spread(0, 0), "the groups are close")
	require.Nil(t, ofValues(mean, 100, 130, 170, 220, 280).Spread(0, 0), "the runs are scattered")
	require.Nil(t, ofValues(won, 1, 1, 2, 1, 2).Spread(0, 0), "counts have gaps")

	r := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{5, 10, 30} {
		const sweeps = 400
		alarms := 0
		for range sweeps {
			values := make([]float64, n)
			for i := range values {
				values[i] = r.ExpFloat64()
			}
			if ofValues(mean, values...).Spread(0, 0) != nil {
				alarms++
			}
		}
		require.Less(t, alarms, sweeps/10, "%d skewed runs", n)
	}
}

// overProtocols is like sampled, with a first factor that varies the protocol between a and b.
func overProtocols(others []runs.Factor, means ...float64) *Swept {
	w := sampled(latency, 10, 0.01, append([]runs.Factor{ofCases("protocol", "a", "b")}, others...), means...)
	setsProtocol := sweepspec.Setting{Overrides: document.Overrides{{Path: "protocol"}}}
	w.Sweep.Scenario = &scenario.Scenario{Vary: sweepspec.Vary{{Levels: []sweepspec.Setting{setsProtocol}}}}
	return w
}

func TestEffectThatDiffersBetweenProtocolsIsNotAveraged(t *testing.T) {
	x := []runs.Factor{ofNumbers("x", 1, 2)}
	const value = `(\.\d+)? ms`
	rise := func(from, to int) string {
		return fmt.Sprintf(`rises from %d%s at x=1 to %d%s at 2`, from, value, to, value)
	}

	text := overProtocols(x, 100.2, 200.2, 300.2, 550.2).finding(0)
	require.Regexp(t, `^With protocol=a, latency \(median\) `+rise(100, 200)+`\. With protocol=b, it `+rise(300, 550), text)

	// Each protocol's effect is still averaged over a third factor.
	text = overProtocols(append(x, ofCases("y", "p", "q", "r")),
		90.2, 100.2, 110.2, 190.2, 200.2, 210.2, 290.2, 300.2, 310.2, 540.2, 550.2, 560.2).finding(0)
	require.Regexp(t, `^With protocol=a, averaged over the other settings, latency \(median\) `+rise(100, 200), text)
	require.Regexp(t, `With protocol=b, averaged over the other settings, it `+rise(300, 550), text)

	text = overProtocols(x, 100.2, 200.2, 300.2, 400.2).finding(0)
	require.Regexp(t, `^Averaged over the other settings, latency \(median\) rises from 200`+value+` to 300`+value, text, "the effect is the same")
}

func TestAvailabilitiesNearOneAreComparedByWhatTheyLack(t *testing.T) {
	byTime := runs.Measure{Name: "availability by time", Unit: "of the time"}
	nodes := []runs.Factor{ofNumbers("nodes", 1, 3)}
	require.Contains(t, sampled(byTime, 10, 1e-8, nodes, 1-1e-3, 1-1e-5).finding(0), "divides the downtime by about 100.")
	require.Contains(t, sampled(shareServed, 10, 1e-6, nodes, 1-0.01, 1-0.04).finding(0), "multiplies the share of failures by about 4.")
	require.NotContains(t, sampled(byTime, 10, 1e-6, nodes, 0.4, 0.8).finding(0), "downtime")
}

func TestMeanOfMaximaIsCalledAMean(t *testing.T) {
	for name, isMaximum := range map[string]bool{
		"max clock skew": true, "longest outage": true, "recovery point": true, "db: longest queue": true, "latency, maximum": true,
		"mean clock skew": false, "round trip of max Cristian bound": false, "latency, mean": false,
	} {
		text := sampled(runs.Measure{Name: name, Unit: "ms"}, 5, 1, nil, 100).finding(0)
		require.Equal(t, isMaximum, text[:len("The mean of ")] == "The mean of ", text)
		require.Equal(t, isMaximum, MeanHeading(name) == runs.MeanOfMaxima, name)
	}
}

// A long run keeps few waits, but the longest one, and each that is far from others near the fault.
func TestRecordOfWaitsStaysSmall(t *testing.T) {
	r := &waitsRecord{To: 1000, Marks: []faultMark{{At: 300}}}
	var all []wait
	for i := range 100_000 {
		all = append(all, wait{float64(i) / 100, 0.005})
	}
	all[30_010][1] = 0.25
	r.Succeeded = longestOfEach(all, r.period)
	require.Less(t, len(r.Succeeded), 2000)
	require.Subset(t, r.Succeeded, all[29_950:30_050])
	require.InDelta(t, 300.1+0.25, r.lastHarm(), 1e-9)
}
