//go:build linux

package clustertest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/huntshard"
	"lightcone/internal/search/harness"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

func readStaleValue() {
	clustertest.Invoke(check.Op{Kind: check.Put, Key: "k", Value: "1"}).OK(check.Result{})
	time.Sleep(time.Second)
	clustertest.Invoke(check.Op{Kind: check.Get, Key: "k"}).OK(check.Result{})
}

// staleThen returns a cluster whose client reads a stale value, and then fails in another way.
func staleThen(fail func()) func(*cluster) {
	return func(c *cluster) {
		c.CheckHistory(check.Linearizable)
		alone(func() {
			readStaleValue()
			fail()
		})(c)
	}
}

func TestOneFailureHidesNoOther(t *testing.T) { inBothPlaces(t, testSeveralFailures) }

func testSeveralFailures(t *testing.T, place placer) {
	const stale = `consistency check "linearizable" violated`
	t.Run("blocked client", func(t *testing.T) {
		fails(t, 1, place(staleThen(waitForever)), `^2 failures in 2 groups:\n 1. `+stale, ` 2. deadlock`, "seed 1: violation")
	})
	t.Run("panic", func(t *testing.T) {
		fails(t, 1, place(staleThen(func() { panic("boom") })), ` 1. panic: boom`, ` 2. `+stale)
	})
	t.Run("final checks", func(t *testing.T) {
		fails(t, 1, place(func(c *cluster) {
			staleThen(func() {})(c)
			c.Finally("sum", func() error { return errors.New("it is 3") })
			c.Finally("count", does(func() { t.Fatal("too few") }))
		}), `\d. final check "sum" failed\n.*: it is 3\n`, `\d. the test failed: several_test.go: too few\n`, `\d. `+stale)
	})
}

func TestCausesTellErrorsAndAssertionsApart(t *testing.T) { inBothPlaces(t, testCauses) }

func testCauses(t *testing.T, place placer) {
	fails(t, 8, place(func(c *cluster) {
		for i, name := range []string{"east", "west"} {
			c.Node(name, func() error {
				if int(c.Seed/4%2) != i {
					return nil
				}
				switch c.Seed % 4 {
				case 0:
					return fmt.Errorf("%s has no quorum", name)
				case 1:
					return errors.New("the log is torn")
				case 2:
					t.Errorf("the sum is %d", c.Seed)
				case 3:
					require.Equal(t, 0, int(c.Seed), "the count")
				}
				return nil
			})
		}
	}), `^8 failures in 4 groups`, `error on west: west has no quorum\n +2 seeds`, `error: the log is torn\n`,
		`failed( on east)?: several_test.go: the sum is 2\n +2 seeds`, `failed: several_test.go: Not equal: the count\n`)
}

// threeBugs has independent bugs, which often hit the same run. The version names the one that is fixed.
func threeBugs(c *cluster, version string) {
	c.CheckHistory(check.Linearizable)
	c.Client("solo", func() error {
		clustertest.Invoke(check.Op{Kind: check.Get, Key: "other"}).OK(check.Result{})
		clustertest.Invoke(check.Op{Kind: check.Put, Key: "other", Value: "1"}).OK(check.Result{})
		time.Sleep(time.Second) // a fresh seed takes over only after the start
		hits := func(bug string, chance float64) bool { return rand.Float64() < chance && version != bug }
		if hits("stale", 0.3) {
			readStaleValue()
		}
		isTorn := hits("torn", 0.3)
		if hits("index", 0.2) {
			return errors.New("the index is missing")
		}
		if isTorn {
			return errors.New("the log is torn")
		}
		return nil
	})
}

func TestEachBugHasAReproThatConfirmsOnlyItsFix(t *testing.T) { inBothPlaces(t, testReproOfEachBug) }

func testReproOfEachBug(t *testing.T, place placer) {
	run := edited(t, place.versions(threeBugs))
	setFlag(t, "sim.hunt", "9m")
	setFlag(t, "sim.runs", "30")
	report, _ := run("none", 1)
	setFlag(t, "sim.hunt", "0")
	setFlag(t, "sim.runs", "60") // a run that another bug ends early does not count
	require.Regexp(t, `^\d+ failures in 3 groups`, report)

	for fixed, identity := range map[string]string{"stale": "linearizable", "torn": "is torn", "index": "is missing"} {
		setFlag(t, "sim.repro", capture(t, report, `\d\. .*`+identity+`.*\n.*\n.*repro: (\S+)`))
		again, _ := run("none", 1)
		require.Regexp(t, `^seed \d+: violation\n.*`+identity, again)

		again, output := run(fixed, 1)
		require.Empty(t, again)
		require.Contains(t, output, "not found again")
		require.Len(t, regexp.MustCompile(`first with seed \d+; repro: `).FindAllString(output, -1), 2, output)
	}
}

func TestEachFailureOfASeedIsKeptOnItsOwn(t *testing.T) { inBothPlaces(t, testKeptFailures) }

func testKeptFailures(t *testing.T, place placer) {
	harness.MovePackage(t, t.TempDir())
	setFlag(t, "sim.keep", "true")
	report := fails(t, 1, place(staleThen(waitForever)), `seed 1: deadlock\n(.*\n)+.*waitForever`,
		`repro: \S+seed-1.json`, `repro: \S+seed-1-2.json`)
	require.Len(t, must(filepath.Glob("testdata/kept/*.json")), 2, report)
}

func TestMergeReportsTheFailureBehindAKnownOne(t *testing.T) {
	inBothPlaces(t, testMergeWithAKnownFailure)
}

func testMergeWithAKnownFailure(t *testing.T, place placer) {
	dir := t.TempDir()
	known := filepath.Join(dir, "known.txt")
	require.NoError(t, os.WriteFile(known, []byte("failure: consistency check \"linearizable\" violated\nreason: old\n"), 0o644))
	setFlag(t, "sim.known", known)
	step := func(r huntshard.Request) string {
		r.Worker = filepath.Join(dir, "worker")
		t.Setenv(huntshard.Variable, string(must(json.Marshal(r))))
		return record(t, 1, place(staleThen(waitForever))).errors
	}
	tallies := filepath.Join(dir, "tallies")
	step(huntshard.Request{Build: true})
	step(huntshard.Request{Record: tallies, First: 1, Last: 1})
	require.Regexp(t, `^seed 1: deadlock`, step(huntshard.Request{Merge: tallies, Merged: filepath.Join(dir, "merged"), Out: dir}))
}

func TestFailureThatOnlyMinimizingMeetsGetsARepro(t *testing.T) {
	inBothPlaces(t, testFailureOfMinimizing)
}

func testFailureOfMinimizing(t *testing.T, place placer) {
	setup := func(c *cluster) {
		c.Node("db", does(func() {
			if clustertest.Now() > 0 {
				clustertest.Fail("restart", "it fails")
			}
			time.Sleep(time.Minute)
			clustertest.Fail("uptime", "it fails")
		}))
		c.Faults = schedule(at(time.Second, sim.Crash{}), at(2*time.Second, sim.Recover{}))
	}
	report := record(t, 1, place(setup)).errors
	setFlag(t, "sim.repro", capture(t, report, `also found, .*"uptime".*repro: (\S+)`))
	fails(t, 1, place(setup), `^seed 1: violation\n.*"uptime"`)
}

func TestVerdictSaysThatAFailureNeedsMoreFaults(t *testing.T) {
	inBothPlaces(t, testFailureThatNeedsMoreFaults)
}

func testFailureThatNeedsMoreFaults(t *testing.T, place placer) {
	run := edited(t, place.versions(func(c *cluster, version string) {
		c.Node("db", does(func() {
			earlier, _ := os.ReadFile("starts")
			writeSynced("starts", string(earlier)+"x")
			syncDir()
			if restarts := len(earlier); restarts > 0 && version == "buggy" || restarts > 2 {
				clustertest.Fail("restart", "it fails")
			}
		}))
		var crashes sim.Schedule
		for i := range time.Duration(3) {
			crashes = append(crashes, at((2*i+1)*time.Second, sim.Crash{}), at((2*i+2)*time.Second, sim.Recover{}))
		}
		c.Faults = []sim.Fault{crashes}
	}))
	report, _ := run("buggy", 2)
	setFlag(t, "sim.repro", capture(t, report, `repro: (\S+)`))
	setFlag(t, "sim.runs", "3")
	report, _ = run("sturdier", 1)
	require.Regexp(t, `^still failing.*now has 3 faults instead of 1`, report)
}
