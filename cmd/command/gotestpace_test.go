package command

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

// loggedNumber returns the number that a test of the corpus has logged with a unit.
func loggedNumber(t *testing.T, report, unit string) int {
	t.Helper()
	n, err := strconv.Atoi(group(t, `: (\d+) `+unit, report))
	require.NoError(t, err)
	return n
}

func TestGoTestSlowsDownALoopUntilADeadline(t *testing.T) {
	test := inCorpus(t)
	// The manual gives a burst of 1,000 switch points, and then 60 µs for each. A request has at least four.
	const limit = (1000 + 25_000/60) / 4
	for _, name := range []string{"TestLoopUntilClock", "TestLoopUntilContext"} {
		for seed := 1; seed <= 4; seed++ {
			report := test(exitPass, "./busy", "-v", "-run", name, "--seed", fmt.Sprint(seed))
			require.LessOrEqual(t, loggedNumber(t, report, "requests"), limit, "%s, seed %d", name, seed)
		}
	}
}

func TestGoTestKeepsSoundTimingAssertions(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitPass, "./busy", "-run", "Sound", "--runs", "4", "--fail-on", "flaky,always,order"), "7 tests")
	report := test(exitPass, "./busy", "-v", "-run", "BesideSpinner", "--seed", "4")
	require.Less(t, loggedNumber(t, report, "ms"), 1200, "100 sleeps of 10 ms")
}

func TestGoTestDoesNotCountAFailureThatOnlyTheSlowdownCauses(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitPass, "./busy", "-run", "SoundBatchAfterLoop", "--fail-on", "flaky,always"), "1 pass")
}

func TestGoTestFindsFailuresInSlowedRuns(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitFailed, "./busy", "-run", "AfterLoopFails", "--fail-on", "flaky"), "0 pass, 3 flaky")
}

func TestGoTestRunsFixedWorkAtFullSpeed(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitFailed, "./busy", "-run", "TestTimestampsDiffer", "--seed", "4"), "too close")
}

func TestGoTestNamesABusyLoop(t *testing.T) {
	test := inCorpus(t)
	started := lineOf(t, "busy/busy_test.go", "func TestSpinner", "go func")
	report := test(exitPass, "./busy", "-v", "-run", "TestSpinner", "--runs", "1")
	require.Contains(t, report, "Busy loop in TestSpinner: the goroutine started at "+started)
}

func TestGoTestDelaysEachOfAFewStepsByDefault(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitFailed, "./busy", "-run", "TestLate"), "0 pass, 2 flaky")
}
