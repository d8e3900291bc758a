//go:build linux

package clustertest_test

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// edited returns a function that runs a version of a cluster, as if its code had been edited. A worker always executes the
// first call, so the version is in its environment.
func edited(t *testing.T, setup func(c *cluster, version string)) (run func(version string, seeds int) (report, output string)) {
	long.Only(t, "builds the simulated runtime")
	current := func(c *cluster) { setup(c, os.Getenv("CLUSTER_VERSION")) }
	return func(version string, seeds int) (report, output string) {
		clustertest.SetWorkerEnvironment(t, "CLUSTER_VERSION="+version)
		output = printed(t, func() { report = record(t, seeds, current).errors })
		return report, output
	}
}

// versions is like a placer, for a setup function that depends on the version.
func (place placer) versions(setup func(*cluster, string)) func(*cluster, string) {
	return func(c *cluster, version string) {
		place(func(c *cluster) { setup(c, version) })(c)
	}
}

// coin fails in half of its runs. The version "shifted" fails in the other half, and "idle" no longer tosses the coin.
func coin(c *cluster, version string) {
	reportToss := sometimesReported(c, "the coin is tossed")
	c.Client("solo", does(func() {
		time.Sleep(time.Second)
		if version != "idle" {
			reportToss()
		}
		if heads := rand.N(2) == 0; heads && version == "buggy" || !heads && version == "shifted" {
			clustertest.Fail("lucky", "the toss is lost")
		}
	}))
}

func TestReproConfirmsOnlyAFix(t *testing.T) { inBothPlaces(t, testConfirmingAFix) }

func testConfirmingAFix(t *testing.T, place placer) {
	run := edited(t, place.versions(coin))
	report, _ := run("buggy", 20)
	repro := capture(t, report, `repro: (\S+)`)
	setFlag(t, "sim.repro", repro)
	setFlag(t, "sim.runs", "20")

	report, output := run("fixed", 1)
	require.Empty(t, report)
	require.Regexp(t, `not found again: failed \d+ of 60 runs before, and 0 of 60 now`, output)

	report, _ = run("idle", 1)
	require.Regexp(t, `^undecided: .*"the coin is tossed"`, report)

	report, _ = run("shifted", 1)
	require.Regexp(t, `^still failing`, report)
	again := capture(t, report, `-sim.repro=(\S+)`)
	require.NotEqual(t, repro, again)
	setFlag(t, "sim.repro", again)
	report, _ = run("shifted", 1)
	require.Regexp(t, `^seed \d+: violation`, report)
}

func TestKeptCaseFindsABugThatItsExactRunMisses(t *testing.T) {
	inBothPlaces(t, testKeptCaseOfAShiftedBug)
}

func testKeptCaseOfAShiftedBug(t *testing.T, place placer) {
	harness.MovePackage(t, t.TempDir())
	run := edited(t, place.versions(coin))
	setFlag(t, "sim.keep", "true")
	run("buggy", 10)
	report, _ := run("fixed", 1)
	require.Empty(t, report)
	report, _ = run("shifted", 1)
	require.Regexp(t, `^kept case .*: still failing`, report)
}

func TestReproCanBeKept(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	run := edited(t, coin)
	report, _ := run("buggy", 10)
	setFlag(t, "sim.repro", capture(t, report, `repro: (\S+)`))
	setFlag(t, "sim.keep", "true")
	run("buggy", 1)
	setFlag(t, "sim.repro", "")
	report, _ = run("buggy", 1)
	require.Regexp(t, `^kept case `, report)
}

// twoBugs loses an unsynced file in a crash. The version "both" also forgets to write it in every third seed.
func twoBugs(c *cluster, version string) {
	c.Node("db", does(func() {
		forgets := version == "both" && c.Seed%3 == 0
		if clustertest.Now() < sim.Time(time.Second) && !forgets {
			must(os.Create("state"))
		}
		if _, err := os.Stat("state"); err != nil {
			clustertest.Fail("durability", "the state is gone")
		}
	}))
	if c.Seed%3 == 1 && version != "none" {
		c.Faults = schedule(at(time.Second, sim.Crash{}), at(2*time.Second, sim.Recover{}))
	}
}

func TestKnownFailureHidesOnlyItsOwnBug(t *testing.T) { inBothPlaces(t, testKnownFailure) }

func testKnownFailure(t *testing.T, place placer) {
	file := filepath.Join(t.TempDir(), "known.txt")
	run := edited(t, place.versions(twoBugs))
	setFlag(t, "sim.write-known", file)
	report, _ := run("one", 24)
	require.Regexp(t, `(?s)effect: undid the creation of /data/state .*In this run:\s+1.000000s db \| undid.*needs a crash`, report)
	setFlag(t, "sim.write-known", "")

	setFlag(t, "sim.known", file)
	report, _ = run("both", 12)
	require.Contains(t, report, "4 of 12 seeds failed: 3 6 9 12; needs no fault")
	_, output := run("none", 1)
	require.Contains(t, output, "matched nothing")

	setFlag(t, "sim.hunt", "1m")
	setFlag(t, "sim.runs", "40")
	report, output = run("one", 1)
	require.Empty(t, report)
	require.Contains(t, output, "known, in ")
	require.NotContains(t, output, "failed: ")
}
