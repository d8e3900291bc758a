package simtest

import (
	"fmt"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/restage"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// failingAt returns a protocol that fails with one seed only, so that measuring its rate takes all the work that it may.
func failingAt(seed uint64) sim.Config {
	return counters(invariant(func(v sim.View) bool { return v.Seed() != seed }))
}

// meter is an executor that adds up the work of the runs that measure a rate.
type meter struct {
	executor
	failing uint64 // the seed

	untilFailure uint64 // the work of the seeds up to that one
	measuring    uint64 // the work of all later seeds
	longestRun   uint64 // among the later seeds
	counted      map[uint64]bool
}

func (m *meter) execute(t search.Trial, w watch) (*attempt, error) {
	a, err := m.executor.execute(t, w)
	if err != nil || m.counted[t.Seed] { // a rerun, or a run of minimizing
		return a, err
	}
	m.counted[t.Seed] = true
	work := a.res.Events + setupEvents
	if t.Seed <= m.failing {
		m.untilFailure += work
	} else {
		m.measuring += work
		m.longestRun = max(m.longestRun, work)
	}
	return a, nil
}

// meteredHunt reports the failure of failingAt.
func meteredHunt(t *testing.T, failing, budget uint64, r harness.Request) (m *meter, report string) {
	h, err := newHunt(&fakeT{name: "TestHunt"}, failingAt(failing), HuntOptions{Events: budget, Serial: true}, r)
	require.NoError(t, err)
	m = &meter{executor: h.executor, failing: failing, counted: map[uint64]bool{}}
	h.executor = m
	err = h.run()
	require.Regexp(t, fmt.Sprintf(`^seed %d .* violated`, failing), err)
	return m, err.Error()
}

func TestFailureIsReportedSoon(t *testing.T) {
	const budget = 120_000
	t.Run("an early failure gets a quarter of the budget", func(t *testing.T) {
		m, _ := meteredHunt(t, 5, budget, harness.Request{})
		require.Less(t, 2*m.untilFailure, uint64(budget/4))
		require.LessOrEqual(t, m.measuring, budget/4+m.longestRun)
		require.Greater(t, m.measuring, uint64(budget/8))
	})
	t.Run("a later failure gets twice the work so far", func(t *testing.T) {
		const budget = 2 * budget // the further seeds get at most half of it, and that bound must not be what ends them
		m, _ := meteredHunt(t, 200, budget, harness.Request{})
		require.Less(t, m.untilFailure, uint64(budget/2))
		require.Greater(t, 2*m.untilFailure, uint64(budget/4))
		require.LessOrEqual(t, m.measuring, 2*m.untilFailure+m.longestRun)
		require.Greater(t, m.measuring, m.untilFailure)
	})
}

func TestFlagsKeepTheExtentAfterAFailure(t *testing.T) {
	_, report := meteredHunt(t, 5, smallBudget, harness.Request{Runs: 39})
	require.Contains(t, report, "1 of 39 seeds failed")

	known := filepath.Join(t.TempDir(), "known.txt")
	m, _ := meteredHunt(t, 5, smallBudget, harness.Request{WriteKnown: known})
	require.Greater(t, m.untilFailure+m.measuring, uint64(smallBudget))
}

func TestUndecidedConfirmationNamesTheRunsThatItNeeds(t *testing.T) {
	long.Only(t, "confirms the fix of a rare failure three times")
	o := HuntOptions{Events: smallBudget / 4}
	report, _ := huntWith(failingAt(5), o, harness.Request{})
	runsBefore, err := strconv.Atoi(capture(t, report, `1 of (\d+) seeds failed`))
	require.NoError(t, err)
	// After 1 failure in N runs, n clean runs miss half of that rate with a probability of N / (N + n/2), which is 5 % at 38 N.
	exact := 38 * runsBefore

	repro := reproOf(t, report)
	fixed := counters(alwaysHolds())
	undecided, _ := huntWith(fixed, o, repro)
	require.Regexp(t, `^undecided: .*too rare`, undecided)
	named := capture(t, undecided, `add --sim.runs=(\d+)`)
	require.Contains(t, report, "confirming a fix takes about "+named+" runs")
	repro.Runs, err = strconv.Atoi(named)
	require.NoError(t, err)
	require.InEpsilon(t, exact, repro.Runs, 0.1)

	confirmed, _ := huntWith(fixed, o, repro)
	require.Empty(t, confirmed)

	repro.Runs = exact - 1
	undecided, _ = huntWith(fixed, o, repro)
	require.Regexp(t, `^undecided: .*too rare`, undecided)
}

func TestMinimizingLongRunsIsBoundedInEvents(t *testing.T) {
	long.Only(t, "minimizes for millions of events")
	// Nearly every candidate runs to its end, since the failure needs a long history and many crashes.
	const failsAt = 50_000
	cfg := logWriters(100_000, func(v sim.View, _ *logWriter) bool {
		return v.Events() < failsAt || v.Stats().Crashes < 30
	})
	h, _ := huntForOne(t, cfg, HuntOptions{})
	bug := h.driver.Triage.BugsWithoutRuns()[0]
	f := findingOf(&driver.Finding{Bug: bug, Seed: bug.Example().Seed, Recurrence: &search.Recurrence{Failure: bug.Identity}})
	require.NoError(t, h.shortest(t.Context(), f))
	require.Greater(t, f.Minimized.Events, uint64(maxLongEvents/2))
	require.LessOrEqual(t, f.Minimized.Events, maxLongEvents+restage.MostEvents+search.Room(0))
}
