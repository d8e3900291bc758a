//go:build linux

package tests

import (
	"encoding/xml"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFlakyOrderNamesThePolluter(t *testing.T) {
	p := newProject(t, "pollute")
	p.write("other_test.go", `package store; import "testing"; func TestA(*testing.T) {}; func TestB(*testing.T) {}`)
	out := p.run(1, "lightcone test --write-known known.txt")
	require.Contains(t, out, "TestDefaultLimit: fails after TestSmallLimit\n")
	require.Contains(t, p.run(1, group(t, `replay: (.*)`, out)+" --out replayed"), "the limit is 1, want 10")
	p.run(0, "lightcone test --known known.txt")
	p.replace("store_test.go", "// never restored", "; limit = 10")
	require.Contains(t, p.run(0, group(t, `confirm a fix: (.*)`, out)+" --runs 30"), "not found again")

	require.Contains(t, newProject(t, "test-order").run(1, "lightcone test"), "TestDefaultCurrency: fails after TestOtherCurrency\n")
	require.Contains(t, newProject(t, "needs-order").run(1, "lightcone test"), "TestDelete: fails on its own, and passes after TestCreate\n")
}

func TestFlakyOrderHidesNoFailure(t *testing.T) {
	p := newProject(t, "pollute")
	p.write("store_test.go", `package store
import ("os/exec"; "testing"; "time")
var late, spoiled bool
func TestTooEarly(t *testing.T) { if !late { t.Fatal("unset") } }
func TestSlow(*testing.T) { time.Sleep(6 * time.Minute); late = true }
func TestSpoils(*testing.T) { time.Sleep(6 * time.Minute); spoiled = true }
func TestPolls(*testing.T) { for spoiled { time.Sleep(time.Minute) } }
func TestStarts(*testing.T) { if spoiled { exec.Command("true").Run() } }
`)
	out := p.run(1, "lightcone test --runs 3")
	require.Contains(t, out, "2 pass, 1 always fail, 1 flaky with other tests, 1 cannot be simulated")
	require.Contains(t, out, "TestPolls: fails after TestSpoils")
}

func TestFlakyKnownFailureHidesNoFailureOfTestMain(t *testing.T) {
	p := newProject(t, "pollute")
	p.write("store_test.go", `package store
import ("log"; "testing")
var calls int
func TestFails(t *testing.T) { t.Fatal("always") }
func TestExits(*testing.T) { log.Fatal("always") }
func TestA(*testing.T) { calls++ }
func TestB(*testing.T) { calls++ }
`)
	p.run(1, "lightcone test --shrink 0 --plain=false --write-known known.txt")
	p.write("main_test.go", `package store; import ("os"; "testing")
func TestMain(m *testing.M) { if m.Run(); calls > 1 { os.Exit(3) } }`)
	require.Contains(t, p.run(1, "lightcone test --known known.txt"), "exited with status 3")
}

func TestFlakyCalendarNamesWhatMatters(t *testing.T) {
	const test = "unset TZ; lightcone test"
	require.Contains(t, newProject(t, "time-of-day").run(1, test), "; depends on the time of day (")
	p := newProject(t, "time-zone")
	require.Contains(t, p.run(1, test), "; depends on the time zone (")
	p.run(0, "TZ=UTC lightcone test")
	require.Contains(t, p.run(1, "TZ=Asia/Tokyo lightcone test --shrink 0"), "fails in all 20 seeds")
	p.write("zone_test.go", `package x; import "os"; func init() { os.Setenv("TZ", "UTC") }`)
	p.run(0, test)
}

func TestFlakySwitchFollowsAWrite(t *testing.T) {
	out := newProject(t, "after-write").run(1, "lightcone test --runs 60")
	require.Regexp(t, `→ 1, .*\n.*just after a system call at x_test.go:18 `, out)
}

func TestFlakyRanksFollowTheShrunkSchedule(t *testing.T) {
	out := newProject(t, "harsh-label").run(1, "lightcone test")
	require.Regexp(t, `Flaky:\n  TestFlush/.* needs a delay of (9\d\d[.\d]*µs|1\.0\d*ms) at store_test.go:15 .*\n    likewise: \d+ subtests of TestFlush\n`, out)
	require.Equal(t, 1, strings.Count(out, "--- FLAKY"))

	p := newProject(t, "ranks")
	out = p.run(1, "lightcone test --runs 60 2>/dev/null")
	require.LessOrEqual(t, strings.Count(out, "\n"), 40, out)
	require.FileExists(t, group(t, `Further details, .*: (.*)`, out))
	for _, finding := range []string{
		`Flaky with a long delay:\n  TestTimeout: .* needs a delay of [78]\.\d+ms at store_test.go:14`,
		`TestHeadStart: .* which outlasts no timer`,
		`TestRegisters: fails when it runs twice`,
		`TestNextMonth: .* depends on the date \(`,
		`TestSeededByClock: .* the exact time on the clock`,
		`TestLastKey: .* a loop over a map at store_test.go:54`,
	} {
		require.Regexp(t, finding, out)
	}
}

func TestFlakyReportsKeepTheirMessages(t *testing.T) {
	p := newProject(t, "report-text")
	p.replace("go.mod", "example.com/store", "example.com/store/v3")
	out := p.run(1, "lightcone test")
	require.Regexp(t, `(?s)fails in 2 ways.*1\. store_test.go:\d+: too (few|many) samples.*2\. store_test.go:\d+: too (few|many) samples`, out)
	require.Regexp(t, `end of the log:\s+panic: the tree has no leaf`, out)
	require.Contains(t, out, "panic_test.go:11 in store.descend")
}

func TestFlakyBudgetNamesTheHeavyTest(t *testing.T) {
	p := newProject(t, "heavy-test")
	p.replace("store_test.go", "5_000_000", "5_000_000_000")
	p.write("z_test.go", `package store; import "testing"; func TestLast(*testing.T) {}`)
	p.run(0, "lightcone test -run Light")                // the build must not use the budget
	for _, budget := range []string{"6s", "30s", "2m"} { // a busy machine needs more
		out := p.run(4, "lightcone test -p 1 --budget "+budget)
		if strings.Contains(out, "2 pass, 1 not tested\n\nNot tested:\n  TestStress: no run ended in time") {
			return
		}
		t.Log(out)
	}
	t.Error("the heavy test has starved the others, or was not named")
}

func TestFlakyUnsimulatedTestsCanBeAccepted(t *testing.T) {
	p := newProject(t, "exec-test")
	p.write("z_test.go", `package store; import ("os/exec"; "testing"); func TestOther(*testing.T) { exec.Command("true").Run() }`)
	require.Regexp(t, `TestCommand: os/exec .*\n    likewise: TestOther`, p.run(4, "lightcone test"))
	require.Contains(t, p.run(0, "lightcone test --fail-on flaky,always"), "2 cannot be simulated")
}

func TestFlakyWorkflowFailsOnALongDelayOnlyInAChangedTest(t *testing.T) {
	command := workflow(t) + " -run 'Timeout|Other'"
	p := newProject(t, "ranks")
	p.write("other/other_test.go", `package other; import "testing"; func TestOther(t *testing.T) { t.Fail() }`)
	p.run(0, firstCommit+" && git commit -qm second --allow-empty")
	require.Contains(t, p.run(0, command), "affect 0 of 2 packages")

	p.write("store.go", "package store")
	out := p.run(0, command)
	require.Contains(t, out, "affect 1 of 2 packages")
	require.Contains(t, out, "\n::warning file=store_test.go,line=17,")

	p.run(4, command+" -run Nothing")

	p.replace("store_test.go", "8 * time", "9 * time")
	out = p.run(1, command)
	require.Regexp(t, `\n::error file=store_test.go,line=17,.* of 200 seeds.*100%25 late,%0A`, out)
	var report struct {
		Failures []string `xml:"testsuite>testcase>failure"`
	}
	require.NoError(t, xml.Unmarshal([]byte(p.read("found/junit.xml")), &report))
	require.Len(t, report.Failures, 1)
	require.Contains(t, report.Failures[0], "100% late")
	require.Contains(t, p.run(2, "lightcone test --since nowhere"), "fetch the history")
}

func TestFlakyEventsComeBeforeTheEnd(t *testing.T) {
	p := newProject(t, "heavy-test")
	p.replace("store_test.go", "5_000_000", "5_000_000_000")
	p.write("other/other_test.go", `package other; import "testing"; func TestOther(*testing.T) {}`)
	p.run(0, `mkfifo events; lightcone test ./... -json -p 2 >events & exec <events; grep -q '"pass".*TestOther' && kill $! && grep interrupted`)
}

func TestFlakySleepsFailPlainGoTest(t *testing.T) {
	p := newProject(t, "ranks")
	source := p.read("store_test.go")
	out := p.run(1, "lightcone test -run Timeout --sleeps")
	require.Equal(t, source, p.read("store_test.go"))
	failures, err := strconv.Atoi(group(t, `in (\d+) of 20 runs with the sleeps`, out))
	require.NoError(t, err)
	require.Positive(t, failures)
	require.Contains(t, p.run(1, group(t, `module's folder: (.*)`, out)), "100% late")
}

func TestFlakySeedsAreSkippedOnlyWithoutVariation(t *testing.T) {
	p := newProject(t, "variation")
	require.Contains(t, p.run(0, "lightcone test -run Constant"), "One seed was enough for 1 ")
	out := p.run(0, "lightcone test -skip Constant --runs 2")
	require.Contains(t, out, "15 pass")
	require.NotContains(t, out, "One seed")
}
