package tests

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

// input runs a scenario from testdata/inputs. These are realistic inputs that were once rejected or gave wrong results.
func input(t *testing.T, name string, seed uint64, sets ...string) *scenario.Outcome {
	t.Helper()
	s, _, err := experiments.Catalog().Open("testdata/inputs/"+name+".yaml", sets...)
	require.NoError(t, err)
	p, err := s.Plan(seed)
	require.NoError(t, err)
	return scenariotest.Executed(t, p)
}

// percent returns a metric as a percentage.
func percent(t *testing.T, o *scenario.Outcome, name string) float64 {
	return 100 * scenariotest.MeasureNamed(t, o, name).Value
}

// A server is dead for 50 of 60 s. Its client was served for a sixth of the time, and one operation is still unanswered.
func TestInputsOfADeadServer(t *testing.T) {
	long.Only(t, "makes many long runs")
	o := input(t, "dead-server", 1)
	require.Less(t, percent(t, o, meter.AvailabilityName), 100.0)
	require.InDelta(t, 100.0/6, percent(t, o, meter.ServedName), 0.1)
	require.Equal(t, 1.0, scenariotest.MeasureNamed(t, o, meter.UnderWayName).Value)
	require.Greater(t, scenariotest.MeasureNamed(t, o, meter.MaximumName).Value, 49_000.0)

	o = input(t, "dead-server-open", 1)
	require.InDelta(t, 100.0*200/1200, percent(t, o, meter.AvailabilityName), 0.05, "but for two operations that were asked for just before the end")
	require.Equal(t, []float64{1200, 200}, []float64{scenariotest.MeasureNamed(t, o, meter.AskedName).Value, scenariotest.MeasureNamed(t, o, meter.OKName).Value})
}

// Client n1 is cut off. Its 147 puts end as unknown, except for one invoked 50 ms before the end, and its gets never
// finish.
func TestInputsOfAWarmUp(t *testing.T) {
	o := input(t, "warm-up-availability", 1)
	require.InDelta(t, 100.0*300/446, percent(t, o, meter.EndedName), 1e-9)
	require.InDelta(t, 147-1, scenariotest.MeasureNamed(t, o, meter.UnknownName).Value, 0)
	require.InDelta(t, 50, percent(t, o, meter.AvailabilityName), 1e-9, "with the gets that are waited for")
}

// A leader's counts survive its crash. An entry costs two messages per follower: 8 in total, or 6 while one server is
// down.
func TestInputsOfACrashedLeader(t *testing.T) {
	crashed, calm := input(t, "crash-of-the-leader", 1), input(t, "crash-of-the-leader", 1, "faults=[]")
	require.InDelta(t, 8, scenariotest.MeasureNamed(t, calm, "messages per entry").Value, 0.1)
	each := scenariotest.MeasureNamed(t, crashed, "messages per entry").Value
	require.True(t, 6 < each && each < 8, "%v", each)
	require.Equal(t, []float64{2, 2}, []float64{scenariotest.MeasureNamed(t, crashed, "terms").Value, scenariotest.MeasureNamed(t, crashed, "elections won").Value})
}

// A follower that is one message behind has lost nothing. Convergence cannot be decided while clients are writing.
func TestInputsOfALateFollower(t *testing.T) {
	require.Equal(t, sim.Pass, scenariotest.VerdictNamed(t, input(t, "lost-at-a-follower", 2), "effects-once").Verdict)
	require.Equal(t, sim.Undecided, scenariotest.VerdictNamed(t, input(t, "lost-at-a-follower", 2, "checks=[convergence]"), "convergence").Verdict)
}

// The queue at a server that a fault has held up is no excuse for a stall of the others.
func TestOneHeldUpServerDoesNotExcuseAStall(t *testing.T) {
	long.Only(t, "long runs of a store")
	for _, fault := range []string{"{kind: pause, node: 3, at: 14s, for: 2s}", "{kind: slow, node: 3, factor: 10000, at: 6s}"} {
		o := input(t, "stuck-for-ever", 1, "processor={receive: 20us, send: 20us}", "faults[]="+fault)
		require.Equal(t, sim.Liveness, scenariotest.VerdictNamed(t, o, scenario.CheckProgress).Verdict, fault)
	}
}

func TestInputsThatAreNotJustAPass(t *testing.T) {
	require.Equal(t, sim.Liveness, scenariotest.VerdictNamed(t, input(t, "stuck-for-ever", 1), scenario.CheckProgress).Verdict)
	o := input(t, "nothing-answered", 1)
	require.Equal(t, sim.Undecided, o.Overall())
	require.Contains(t, scenariotest.VerdictNamed(t, o, "linearizable").Detail, "nothing to check: 0 of 112 operations got a response")
	_, _, err := experiments.Catalog().Open("testdata/inputs/heal-misspelt.yaml")
	require.ErrorContains(t, err, `heal-misspelt.yaml:7:24: $.faults[1].name: got "lfet", want the name of a partition or disturbance: left`)
}

// The 95 % confidence interval of a median has the stated coverage. With probability 0.99, it contains the true median
// in 54 to 60 of 60 runs.
func TestInputsOfAMedian(t *testing.T) {
	long.Only(t, "sixty runs")
	held := 0
	for seed := range uint64(60) {
		m := scenariotest.MeasureNamed(t, input(t, "median-of-one-run", seed+1, "trace.events=1"), meter.MedianName)
		require.Equal(t, result.WithinLevel, m.Level)
		if m.Low <= 34.657 && 34.657 <= m.High {
			held++
		}
	}
	require.GreaterOrEqual(t, held, 53)
}

// A failure log means the same in every format: one outage from 20 s to 30.25 s.
func TestInputsOfFailureLogs(t *testing.T) {
	for name, sets := range map[string][]string{"log-semicolon": nil, "log-blank-rows": nil, "log-title-row": nil, "log-dates": {`faults[0].zero="2026-01-05 10:00:00"`}} {
		o := input(t, name, 1, sets...)
		require.InDelta(t, 89.75, percent(t, o, result.ByTimeName), 1e-9, name)
		require.Len(t, o.Served.Outages, 1)
		require.Equal(t, []sim.Time{20e9, 30.25e9}, []sim.Time{o.Served.Outages[0].From, o.Served.Outages[0].To})
	}
	require.InDelta(t, 83, percent(t, input(t, "overlapping", 1), result.ByTimeName), 1e-9)
	_, _, err := experiments.Catalog().Open("testdata/inputs/log-dates.yaml")
	require.ErrorContains(t, err, "want the moment at which the run starts, such as zero: 2026-01-05 10:00:00")
	_, _, err = experiments.Catalog().Open("testdata/inputs/log-epoch.yaml")
	require.ErrorContains(t, err, "no row that lies within the run")
	require.ErrorContains(t, err, "zero: 2026-01-05 10:00:00")
}

func TestInputsOfOwnRegions(t *testing.T) {
	o := input(t, "own-regions", 1)
	require.Equal(t, sim.Pass, o.Overall())
	there, err := o.Plan.Scenario.Matrix().RTT("paris", "tokyo")
	require.NoError(t, err)
	require.Equal(t, 227*time.Millisecond, there)
}

// Case names remain text in a table, and a figure that cannot show them says so.
func TestInputsOfNames(t *testing.T) {
	files := func(name string) (map[string]string, *sweep.Swept) {
		w, err := sweep.New(experiments.Catalog(), "testdata/inputs/"+name+".yaml", sweep.Options{})
		require.NoError(t, err)
		r := swept(t, w)
		list, err := r.ResultFiles()
		require.NoError(t, err)
		byName := map[string]string{}
		for _, f := range list {
			byName[f.Name] = string(f.Data)
		}
		return byName, r
	}
	all, _ := files("names-in-csv")
	for _, name := range []string{"=1+1", "+jitter", "-budget", "@home"} {
		require.Contains(t, all["summary.csv"], "\n'"+name+",availability,")
		require.NotContains(t, all["summary.csv"], "\n"+name+",")
	}
	all, r := files("names-in-png")
	require.Contains(t, all["availability-case.svg"], "遅い")
	require.Contains(t, r.Summary(nil).Notes, "The PNG and PDF plots have no font for 遅い, بطيء; the SVG plots show them.")
}

// Garbage collection pauses at a constant interval hit all nodes at once, and a note says so. The key "every" staggers
// them, so the service stays up.
func TestInputsOfGarbageCollection(t *testing.T) {
	long.Only(t, "four long runs")
	o := input(t, "gc-pauses", 1)
	require.Contains(t, o.Notes(), "all of n0, n1, n2 pause at the same instant, because up is a constant; use every: 60s to stagger them")
	require.Greater(t, scenariotest.MeasureNamed(t, o, "longest outage").Value, 2.0)
	for seed := range uint64(3) {
		o = input(t, "gc-pauses", seed+1, "faults=[{kind: pause, every: 60s, for: 2s}]")
		require.Less(t, scenariotest.MeasureNamed(t, o, "longest outage").Value, 0.6, "an election")
		require.NotContains(t, o.Notes(), "same instant")
	}
}

// swept executes the runs of a sweep.
func swept(t testing.TB, s *sweep.Sweep) *sweep.Swept {
	t.Helper()
	records, err := batch.Run(context.Background(), t.TempDir(), s.Task(), batch.Options{})
	require.NoError(t, err)
	w, err := s.Results(records)
	require.NoError(t, err)
	return w
}
