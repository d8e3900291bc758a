//go:build linux

package clustertest_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim/clustertest"
)

// hurried is a test that has a fixed time left whenever it is asked.
type hurried struct {
	recorder
	left time.Duration
}

func (h *hurried) Deadline() (time.Time, bool) { return time.Now().Add(h.left), true }

// huntUntil runs a hunt whose budget is far more than the time that the test has left, and returns what it reported.
func huntUntil(t *testing.T, left time.Duration, setup func(*cluster)) *recorder {
	long.Only(t, "builds the simulated runtime")
	setFlag(t, "sim.hunt", "9m")
	setFlag(t, "sim.runs", fmt.Sprint(1_000_000+os.Getpid())) // another range, so that no earlier hunt is resumed
	h := &hurried{recorder{TB: t}, left}
	clustertest.Run(h, setup)
	return &h.recorder
}

func TestHuntReportsItsFailureBeforeTheTestTimesOut(t *testing.T) {
	inBothPlaces(t, testFailureBeforeTheTimeout)
}

func testFailureBeforeTheTimeout(t *testing.T, place placer) {
	report := huntUntil(t, 5*time.Second, place(broken)).errors
	if !strings.Contains(report, "replay: ") { // a busy machine may finish no run in the first two seconds
		report = huntUntil(t, time.Minute, place(broken)).errors
	}
	require.Regexp(t, `(?s)"works".*replay: .*the hunt stopped after \d+ runs`, report)
}

func TestHuntThatTheTimeoutCutsShortDoesNotPass(t *testing.T) { inBothPlaces(t, testHuntCutShort) }

func testHuntCutShort(t *testing.T, place placer) {
	r := huntUntil(t, time.Second, place(alone(func() {})))
	require.Contains(t, r.errors, "the hunt stopped after")
	require.NotContains(t, r.logs, "passed")
}

func TestMinimizingStopsBeforeTheTestTimesOut(t *testing.T) { inBothPlaces(t, testMinimizingCutShort) }

func testMinimizingCutShort(t *testing.T, place placer) {
	replayAs(t, t.Name(), 0)
	report := huntUntil(t, time.Second, place(broken)).errors
	require.Regexp(t, `(?s)"works".*replay: .*minimizing stopped early`, report)
	require.NotContains(t, report, "Minimized")
}
