package tests

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/internal/testkit/tier"
)

// statisticsRun runs a scenario of testdata/statistics.
func statisticsRun(t *testing.T, name string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	s, _, err := experiments.Catalog().Open("testdata/statistics/"+name+".yaml", sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

// statisticsSweep sweeps a scenario of testdata/statistics, and returns the estimates of metrics by name.
func statisticsSweep(t *testing.T, name string, o sweep.Options) func(metric string) runs.Estimate {
	t.Helper()
	s, err := sweep.New(experiments.Catalog(), "testdata/statistics/"+name+".yaml", o)
	require.NoError(t, err)
	table := swept(t, s).Table
	return func(metric string) runs.Estimate {
		m, err := table.Measure(metric)
		require.NoError(t, err)
		return table.Estimate(0, m, runs.Mean, runs.Confidence)
	}
}

// queueTruth holds the mean and the p99, in milliseconds, of the exponentially distributed response time of an M/M/1
// queue that serves 100 requests per second.
func queueTruth(rate int) map[string]float64 {
	mean := 1000 / float64(100-rate)
	return map[string]float64{meter.MeanName: mean, meter.TailName: mean * math.Log(100)}
}

func TestSweptPercentileContainsTheClosedForm(t *testing.T) {
	long.Only(t, "a million requests")
	estimate := statisticsSweep(t, "sweep-p99-interval", sweep.Options{})
	for name, truth := range queueTruth(95) {
		e := estimate(name)
		require.True(t, e.Low <= truth && truth <= e.High && e.High < 2*e.Low, "%s: %+v", name, e)
	}
}

func TestEveryPercentileOfASweepIsPooled(t *testing.T) {
	for name, sets := range map[string][]string{"served": {"duration=1s"}, "coverage": {"duration=11s"}} {
		s, err := sweep.New(experiments.Catalog(), "testdata/statistics/"+name+".yaml", sweep.Options{Seeds: "3", Set: sets})
		require.NoError(t, err)
		table, found := swept(t, s).Table, 0
		for m, metric := range table.Measures {
			require.Equal(t, metric.IsPercentile(), table.Pooled(0, m), metric.Name)
			if metric.IsPercentile() {
				found++
			}
		}
		require.GreaterOrEqual(t, found, 4)
	}
}

// A queue at load 0.9 that starts empty takes several seconds to fill.
func TestASweepNotesThatTheWarmUpIsTooShort(t *testing.T) {
	long.Only(t, "two hundred thousand requests")
	for warmUp, short := range map[int]bool{0: true, 20: false} {
		s, err := sweep.New(experiments.Catalog(), "testdata/statistics/sweep-p99-interval.yaml", sweep.Options{Seeds: "50",
			Set: []string{"clients.workload.rate=90/s", fmt.Sprintf("warm-up=%ds", warmUp), fmt.Sprintf("duration=%ds", warmUp+10)}})
		require.NoError(t, err)
		w := swept(t, s)
		_, err = w.ResultFiles()
		require.NoError(t, err)
		require.Equal(t, short, strings.Contains(fmt.Sprint(w.Summary(nil).Notes), "still rising after the warm-up"), "warm-up of %d s", warmUp)
	}
}

// At load 0.95, 50 s hold about three independent observations.
func TestAShortRunOfABusyQueueHasNoInterval(t *testing.T) {
	for seed := range uint64(long.Size(5, 100)) {
		o := statisticsRun(t, "coverage", seed+1)
		for name := range queueTruth(95) {
			require.True(t, math.IsNaN(scenariotest.MeasureNamed(t, o, name).Low), "seed %d, %s", seed+1, name)
		}
		require.Contains(t, result.Withheld(o.Measures), "too short for its autocorrelation", "seed %d", seed+1)
	}
}

// With a constant service time, the queue order changes which requests get a response, but not how many.
func TestAvailabilityDoesNotDependOnQueueOrder(t *testing.T) {
	for _, c := range []struct {
		name, order string
		sets        []string
		backlog     bool
	}{
		{"availability-fifo-lifo", "services.api.queue.order", nil, true},
		{"availability-fifo-lifo", "services.api.queue.order", []string{"clients.workload.rate=110/s", "warm-up=20s"}, true},
		{"availability-fifo-lifo", "services.api.queue.order", []string{"clients.workload.rate=101/s", "clients.workload.arrivals=constant"}, true},
		{"availability-fifo-lifo", "services.api.queue.order", []string{"duration=20s", "clients.timeout=1h"}, true},
		{"availability-fifo-lifo", "services.api.queue.order", []string{"clients.workload.rate=90/s", "duration=10s"}, false},
		{"overloaded-server", "params.discipline", nil, true},
		{"overloaded-server", "params.discipline", []string{"clients.workload.rate=90/s"}, false},
	} {
		for seed := range uint64(long.Size(1, 10)) {
			var shares []float64
			for _, order := range []string{"fifo", "lifo"} {
				o := statisticsRun(t, c.name, seed+1, append(c.sets, c.order+"="+order)...)
				value := func(name string) float64 { return scenariotest.MeasureNamed(t, o, name).Value }
				want := 1.0
				if c.backlog {
					want = value(meter.OKName) / value(meter.AskedName)
					require.Less(t, want, 1.0)
				}
				require.Equal(t, want, value(meter.AvailabilityName), "%s %v, %s, seed %d", c.name, c.sets, order, seed+1)
				shares = append(shares, value(meter.AvailabilityName))
			}
			require.Equal(t, shares[0], shares[1], "%s %v, seed %d", c.name, c.sets, seed+1)
		}
	}
	require.Equal(t, 5999.0/9101, scenariotest.MeasureNamed(t, statisticsRun(t, "availability-fifo-lifo", 1), meter.AvailabilityName).Value)
}

// In 100 trials at each load, at least 93 % of the printed intervals of the mean and of the p99 contain the closed
// form, both within a run and over a sweep. If very few intervals are printed, one may miss. The longest runs and all
// sweeps must print intervals.
func TestIntervalsCoverAtEveryLoad(t *testing.T) {
	tier.OnlyFull(t, "simulates 120 million requests")
	const trials = 100
	for rate, durations := range map[int][]int{60: {20, 60, 200}, 90: {60, 600, 2000}, 95: {60, 600, 6000}} {
		load := fmt.Sprintf("clients.workload.rate=%d/s", rate)
		check := func(what string, mustPrint int, interval func(trial int) func(name string) (low, high float64)) {
			t.Run(fmt.Sprintf("%s at %d", what, rate), func(t *testing.T) {
				printed, covered := map[string]int{}, map[string]int{}
				for trial := range trials {
					of := interval(trial)
					for name, truth := range queueTruth(rate) {
						if low, high := of(name); !math.IsNaN(low) {
							if printed[name]++; low <= truth && truth <= high {
								covered[name]++
							}
						}
					}
				}
				for name := range queueTruth(rate) {
					text := fmt.Sprintf("load 0.%d, %s, %s: %d of %d cover", rate, what, name, covered[name], printed[name])
					t.Log(text)
					assert.LessOrEqual(t, printed[name]-covered[name], max(1, printed[name]*7/100), text)
					assert.GreaterOrEqual(t, printed[name], mustPrint, text)
				}
			})
		}
		for i, seconds := range durations {
			check(fmt.Sprintf("one run of %d s", seconds), 75*(i/2), func(trial int) func(string) (float64, float64) {
				o := statisticsRun(t, "coverage", uint64(trial+1), load, fmt.Sprintf("duration=%ds", seconds+10))
				return func(name string) (float64, float64) {
					m := scenariotest.MeasureNamed(t, o, name)
					return m.Low, m.High
				}
			})
		}
		check("10 runs of 60 s", trials, func(trial int) func(string) (float64, float64) {
			estimate := statisticsSweep(t, "sweep-p99-interval", sweep.Options{Seeds: fmt.Sprintf("%d..%d", 10*trial+1, 10*trial+10), Set: []string{load}})
			return func(name string) (float64, float64) { e := estimate(name); return e.Low, e.High }
		})
	}
}
