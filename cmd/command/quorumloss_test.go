package command

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/deployment"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/comparison"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// yearly returns the absolute path of a scenario with real failure rates.
func yearly(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", "yearly", name+".yaml"))
	require.NoError(t, err)
	return path
}

// summaryWith sweeps a scenario without drawing or saving anything.
func summaryWith(t *testing.T, arg string, o sweep.Options) *sweep.Summary {
	t.Helper()
	s, err := sweep.New(experiments.Catalog(), arg, o)
	require.NoError(t, err)
	records, err := batch.Run(t.Context(), t.TempDir(), s.Task(), batch.Options{})
	require.NoError(t, err)
	w, err := s.Results(records)
	require.NoError(t, err)
	return w.Summary(nil)
}

// intervalOf returns the mean of a metric at the first point of a sweep.
func intervalOf(t *testing.T, sum *sweep.Summary, id string) (value, low, high float64) {
	t.Helper()
	for _, m := range sum.Points[0].Measures {
		if m.ID == id {
			require.NotNil(t, m.Mean.Low, "%s has no confidence interval", id)
			return *m.Mean.Value, *m.Mean.Low, *m.Mean.High
		}
	}
	require.Failf(t, "no such metric", "%s", id)
	return 0, 0, 0
}

// twoOfThree returns the probability that a majority of three servers is down.
func twoOfThree(mttr, mtbf float64) float64 {
	q := mttr / (mttr + mtbf)
	return 3*q*q - 2*q*q*q
}

func TestYearOfRaftIncludesTheLossOfAQuorum(t *testing.T) {
	const file = "testdata/figures/year.yaml"
	want := twoOfThree(4, 90*24)
	out := filepath.Join(t.TempDir(), "out")
	code, stdout, stderr := lightcone(t, "sweep", file, "--seeds", "3", "-o", out, "--json")
	require.Zero(t, code, stderr)
	var sum sweep.Summary
	require.NoError(t, json.Unmarshal([]byte(stdout), &sum))
	value, low, _ := intervalOf(t, &sum, "unavailability")
	require.InEpsilon(t, want, value, 0.01) // four failovers a year add a quarter of a percent
	require.GreaterOrEqual(t, low, want*(1-1e-9))

	saved, err := comparison.ReadResults(out)
	require.NoError(t, err)
	metric, err := saved.Sweep.Measure("unavailability")
	require.NoError(t, err)
	require.Equal(t, value, saved.Sweep.Estimate(0, metric, runs.Mean, runs.Confidence).Value)
	require.Less(t, slices.Max(saved.Sweep.Values(0, metric)), want/100, "each run keeps its own measurement")

	_, stdout, _ = lightcone(t, "run", file, "--data-only", "-o", filepath.Join(t.TempDir(), "run"), "--json")
	var run result.Summary
	require.NoError(t, json.Unmarshal([]byte(stdout), &run))
	i := slices.IndexFunc(run.Measures, func(m result.SummaryMeasure) bool { return m.ID == "unavailability" })
	require.InEpsilon(t, want, *run.Measures[i].Value, 0.01)
}

// Failovers give an unavailability of 1.8e-7, and the loss of a majority adds 8.6e-7.
func TestExpectationsAreAboutTheLongRun(t *testing.T) {
	sum := summaryWith(t, yearly(t, "window-too-sure"), sweep.Options{
		Goals: []string{"unavailability<5e-7"},
		Set: []string{"seeds=10", `expect=[{metric: unavailability, at-most: 5e-7}, {metric: unavailability, value: 1.03e-6},
			{metric: unavailability, value: 1.8e-7}, {metric: nines, at-least: 5.5}]`},
	})
	findings := map[string]string{}
	for _, e := range sum.Expectations {
		findings[e.Source] = e.Finding
	}
	require.Equal(t, map[string]string{"5e-7": "differs", "1.03e-6": "agrees", "1.8e-7": "differs", "5.5": "agrees"}, findings)
	require.Equal(t, goal.Missed, sum.Goal.Judgment)
}

func TestIntervalHasRoomForLossesWithoutAnExactDiagram(t *testing.T) {
	const rare = "{kind: crash, mtbf: 30d, mttr: 1h}"
	for name, c := range map[string]struct {
		sets    []string
		hasRoom bool
	}{
		"a fixed crash too":     {[]string{"faults=[" + rare + ", {kind: crash, node: 0, at: 1h, for: 1m}]"}, true},
		"primary-backup":        {[]string{"protocol=primary-backup", "faults=[" + rare + "]"}, true},
		"only one server fails": {[]string{"faults=[{kind: crash, node: 0, mtbf: 30d, mttr: 4h}]"}, false},
		"within a budget":       {[]string{"budget={f: 1}"}, false},
		"primary-backup, often": {[]string{"protocol=primary-backup", "faults=[{kind: crash, mtbf: 20d, mttr: 10d}]"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			sum := summaryWith(t, yearly(t, "year-idle"), sweep.Options{Seeds: "3", Set: append(c.sets, "availability.window=3s")})
			require.Equal(t, c.hasRoom, len(sum.OnlyFailovers) == 1)
			if c.hasRoom {
				_, _, high := intervalOf(t, sum, "unavailability")
				require.Greater(t, high, twoOfThree(1, 30*24))
			}
		})
	}
}

// Each deployment is asked once by stress and once by a sweep. If it fails often, plain runs measure its downtime too.
func TestSweepAndStressAgreeOnTheDowntime(t *testing.T) {
	long.Only(t, "it simulates years")
	draws := tier.Size(0, 2, 200)
	disagreements := 0
	for draw := range draws {
		r := rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 3))
		store := oneOf(r, "raft", "raft", "etcdraft", "quorum", "abd")
		sites := oneOf(r, "a=3", "a=1,b=1,c=1", "a=2,b=1", "a=2,b=2,c=1")
		failsOften := draw%2 == 0
		rates := oneOf(r, "server=1h/30d", "server=10m/90d,site=8h/5y", "server=4h/20d,site=1d/50y", "server=1m/10d")
		if failsOften {
			rates = oneOf(r, "server=1h/4d", "server=2h/10d,site=1h/10d")
		}
		setup := []string{store, "--sites", sites, "--rtt", oneOf(r, "2ms", "20ms"), "--failures", rates, "--json"}
		swept := filepath.Join(t.TempDir(), "sweep")

		_, out, errs := lightcone(t, slices.Concat([]string{"stress"}, setup, []string{"--seeds", "4", "-o", filepath.Join(t.TempDir(), "stress")})...)
		var stressed deployment.Results
		require.NoError(t, json.Unmarshal([]byte(out), &stressed), errs)
		total := stressed.Points[0].Downtime.Total

		plain := []string{"--set", "clients=null", "--set", "availability.window=5s", "--duration", "100d", "--seeds", "10", "-o", swept}
		_, out, errs = lightcone(t, slices.Concat([]string{"sweep"}, setup, plain)...)
		var sum sweep.Summary
		require.NoError(t, json.Unmarshal([]byte(out), &sum), errs)
		value, low, high := intervalOf(t, &sum, "unavailability")
		const slack = 1 + 1e-9
		if total.Low > high*metrics.SecondsPerYear*slack || total.High*slack < low*metrics.SecondsPerYear {
			disagreements++
			t.Logf("%q: stress has %v, and the sweep %g to %g s a year", setup, total, low*metrics.SecondsPerYear, high*metrics.SecondsPerYear)
		}
		if failsOften {
			saved, err := comparison.ReadResults(swept)
			require.NoError(t, err)
			metric, _ := saved.Sweep.Measure("unavailability")
			losses, measured := 0, 0.0
			for _, row := range saved.Sweep.Rows {
				losses += row.Crashes.Seen.Losses
				measured += row.Values[metric] / float64(len(saved.Sweep.Rows))
			}
			// The total length of n exponential outages has a relative standard error of sqrt(2/n).
			require.InDelta(t, 0, math.Log(measured/value), 4*math.Sqrt(2/float64(losses)), "%q", setup)
		}
	}
	t.Logf("%d of %d pairs of 95 %% confidence intervals are disjoint", disagreements, draws)
	require.LessOrEqual(t, disagreements, draws/20)
}
