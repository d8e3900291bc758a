//go:build linux

package clustertest_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim/clustertest"
)

// replayAs sets -sim.repro to a repro that belongs to a call of Run.
func replayAs(t *testing.T, test string, call int) {
	file := filepath.Join(t.TempDir(), "repro.json")
	require.NoError(t, harness.Kept{Test: test, Call: call, Seed: 1}.Write(file))
	setFlag(t, "sim.repro", file)
}

func broken(c *cluster) { alone(func() { clustertest.Fail("works", "it does not") })(c) }

// failsUnskipped is like fails, and does not let a skip hide the result.
func failsUnskipped(t *testing.T, pattern string) {
	long.Only(t, "builds the simulated runtime")
	defer func() {
		if t.Skipped() && !clustertest.InWorker() {
			t.Error("the test was skipped")
		}
	}()
	if report := record(t, 1, broken).errors; !clustertest.InWorker() {
		require.Regexp(t, pattern, report)
	}
}

func TestReproThatNoTestReplaysFails(t *testing.T) {
	t.Run("unknown test", func(t *testing.T) {
		replayAs(t, "TestThatWasRenamed", 0)
		failsUnskipped(t, "a call of Run in TestThatWasRenamed, and no test")
	})
	t.Run("unknown subtest", func(t *testing.T) {
		replayAs(t, t.Name()+"/gone", 0)
		failsUnskipped(t, "/gone, and no test")
	})
	t.Run("unknown call", func(t *testing.T) {
		replayAs(t, t.Name(), 3)
		failsUnskipped(t, "a call of Run in .*, and no test")
	})
	t.Run("test that is left out", func(t *testing.T) {
		replayAs(t, "TestReproOfAHuntReplays/shared", 0)
		setFlag(t, "test.skip", "OfAHunt")
		failsUnskipped(t, "which -run or -skip leaves out")
	})
}

func TestReproOfASubtestReplaysAfterOtherCalls(t *testing.T) { inBothPlaces(t, testReproOfASubtest) }

func testReproOfASubtest(t *testing.T, place placer) {
	long.Only(t, "builds the simulated runtime")
	replayAs(t, t.Name()+"/owner", 0)
	replayed := clustertest.InWorker()
	defer func() { require.True(t, replayed) }()
	passes(t, 1, place(broken))
	t.Run("other", func(t *testing.T) { passes(t, 1, place(broken)) })
	t.Run("owner", func(t *testing.T) {
		fails(t, 1, place(broken), `"works"`)
		replayed = true
	})
}
