//go:build linux

package tests

import (
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A way is one way to run code, as lines of the shell. $STAGE selects the version of the fixture's code (see
// testdata/realcode/verdicts/stage), and $REPRO is the repro of the first bug.
type way struct {
	name   string
	search string
	flag   string // starts the flags runs, known and write-known
	repro  string // finds the repro in a report; "" if the way has only kept cases

	confirm   string
	undecided int // the exit code

	// inProcess says that the fixture can end the budget from within a run. Otherwise a launcher does.
	inProcess bool
	// limits has the flags that leave a step too few runs.
	limits map[string]string
}

const (
	ledgerTest  = "./ledger.test -test.v -test.run "
	clusterTest = "cd cluster && exec ../cluster.test -test.v -stage=$STAGE"
	flakyTest   = `echo "package flaky; const current = \"$STAGE\"" > flaky/stage.go && exec lightcone test `
	reproFlag   = `-(?:sim\.|-)repro[= ](\S+\.json)`
)

var ways = []way{
	{name: "simtest.Run", search: ledgerTest + "TestRun", flag: "--sim.", inProcess: true},
	{name: "hunttest", search: ledgerTest + "TestScenario", flag: "--sim.", inProcess: true},
	{
		name: "simtest.Hunt", search: ledgerTest + "TestHunt", flag: "--sim.", inProcess: true,
		repro: reproFlag, confirm: ledgerTest + "TestHunt --sim.repro=$REPRO", undecided: 1,
		limits: map[string]string{"confirming": "--sim.runs=2"},
	},
	{
		name: "hunt", search: "./ledger.test hunt ledger.yaml --keep-going --why=false", flag: "--", inProcess: true,
		repro: `(\S+/repro\.json)`, confirm: "./ledger.test replay $REPRO --set params.stage=$STAGE", undecided: 4,
		limits: map[string]string{"minimizing": "--shrink 1", "measuring": "--reruns 1"},
	},
	{
		name: "clustertest", search: clusterTest, flag: "--sim.",
		repro: `(/\S+/seed-\d+\.json)`, confirm: clusterTest + " --sim.repro=$REPRO", undecided: 1,
		limits: map[string]string{"searching": "--sim.runs=8", "confirming": "--sim.runs=2"},
	},
	{
		name: "lightcone test", search: flakyTest + "./flaky", flag: "--",
		repro: reproFlag, confirm: flakyTest + "--repro $REPRO", undecided: 4,
		limits: map[string]string{"searching": "--runs 8", "minimizing": "--shrink 1", "confirming": "--runs 2"},
	},
}

// The messages of the fixture's bugs.
const (
	lost    = "n0 lost write 7"
	doubled = "n0 doubled write 8"
)

var verdictCases = []struct {
	name string
	test func(*trial)
}{
	{"a bug is announced before its report", func(c *trial) {
		require.Regexp(c.t, `(?s)`+announcement+`.*\n.*`+lost, c.found)
		c.requireReadable(c.found)
	}},
	{"no edit", func(c *trial) {
		require.Contains(c.t, c.expect(1, "bug", c.confirmation()), lost)
	}},
	{"a fix", func(c *trial) {
		out := c.expect(0, "fix", c.confirmation())
		if c.repro != "" {
			require.Contains(c.t, out, "not found again")
		}
	}},
	{"a half fix", func(c *trial) {
		out := c.expect(1, "half-fix", c.confirmation())
		require.Contains(c.t, out, "still failing")
		require.NotContains(c.t, out, "is gone")
	}},
	{"a fix with a new bug", func(c *trial) {
		out := c.expect(1, "new-bug", c.confirmation())
		require.Contains(c.t, out, doubled)
		require.NotContains(c.t, out, "still failing")
		if c.repro != "" {
			require.Contains(c.t, out, "the old failure is gone")
		}
	}},
	{"a fix with a known bug", func(c *trial) {
		c.expect(1, "new-bug", c.search+c.with("runs=100")+c.with("write-known=$KNOWN"))
		c.expect(0, "new-bug", c.confirmation()+c.with("known=$KNOWN"))
	}},
	{"a known failure of another class", func(c *trial) {
		c.expect(1, "bug", c.search+c.with("write-known=$KNOWN"))
		c.requireKnownCoversOnlyItsBug()
	}},
	{"too few runs to search", func(c *trial) { c.searchWithLimit("searching") }},
	{"too few runs to minimize", func(c *trial) { c.searchWithLimit("minimizing") }},
	{"too few runs to measure", func(c *trial) { c.searchWithLimit("measuring") }},
	{"too few runs to confirm", func(c *trial) {
		require.Contains(c.t, c.expect(c.undecided, "fix", c.confirm+c.limit("confirming")), "undecided")
	}},
	{"the budget ends while searching", func(c *trial) { c.searchUntil(`Search\)\.Seeds`, 60) }},
	{"the budget ends while grouping", func(c *trial) { c.searchUntil(`Driver\)\.group`, 2) }},
	{"the budget ends while minimizing", func(c *trial) { c.searchUntil(`Search\)\.Minimize`, 2) }},
	{"the budget ends while measuring", func(c *trial) { c.searchUntil(`Search\)\.Measure`, 2) }},
	{"the budget ends while matching a known failure", func(c *trial) {
		ending := c.endIn(`search/known\.`, 1)
		c.expect(1, "bug", c.search+c.with("write-known=$KNOWN"))
		c.cutShort("other-class", ending+c.search+c.with("known=$KNOWN"))
	}},
	{"the budget ends while confirming a fix", func(c *trial) {
		out := c.cutShort("fix", c.endIn(`Search\)\.Recheck`, 5)+c.confirmation())
		require.NotContains(c.t, out, "not found again")
	}},
	{"the budget ends while confirming a fix with a new bug", func(c *trial) {
		if c.repro == "" {
			c.t.Skip("a kept case lists no other failures")
		}
		out := c.cutShort("new-bug", c.endIn(`Search\)\.Recheck`, 150)+c.confirmation())
		require.Contains(c.t, out, doubled)
	}},
	{"the budget ends in any run of real code", func(c *trial) {
		search := c.search + c.with("write-known=$KNOWN")
		for out := range c.interrupted("bug", search) {
			require.Regexp(c.t, announcement, out)
			c.requireNoLooseKnownEntry()
		}
	}},
	{"the budget ends while confirming real code", func(c *trial) {
		for out := range c.interrupted("new-bug", c.confirm) {
			require.NotContains(c.t, out, "still failing")
		}
	}},
}

// TestEveryWayGivesTheSameVerdicts runs one table of cases against every way to run code.
func TestEveryWayGivesTheSameVerdicts(t *testing.T) {
	p := newProject(t, "verdicts")
	p.run(0, "go test -vet=off -ldflags=-w -c ./ledger ./cluster")
	for _, w := range ways {
		t.Run(w.name, func(t *testing.T) {
			found := newTrial(t, *p, w).findBug()
			for _, c := range verdictCases {
				t.Run(c.name, func(t *testing.T) {
					trial := newTrial(t, *p, w)
					trial.found = found
					c.test(trial)
				})
			}
		})
	}
}

// A trial is one case with one way.
type trial struct {
	project
	way
	found string // the report of the first bug
}

func newTrial(t *testing.T, p project, w way) *trial {
	p.t = t
	p.run(0, "rm -rf testdata cluster/testdata known.txt")
	return &trial{project: p, way: w}
}

// findBug returns the report of the first bug, and sets its repro or its kept case aside.
func (c *trial) findBug() string {
	if c.repro == "" {
		out := c.runWithProgress(1, c.inStage("bug", c.search+" --sim.keep"))
		c.run(0, "rm -rf saved && mv testdata saved")
		return out
	}
	out := c.runWithProgress(1, c.inStage("bug", c.search))
	c.run(0, "cp "+group(c.t, c.repro, out)+" saved.json")
	return out
}

// confirmation returns the command that checks the saved bug.
func (c *trial) confirmation() string {
	if c.repro != "" {
		return c.confirm
	}
	c.run(0, "cp -r saved testdata")
	return c.search + c.with("runs=100")
}

func (c *trial) with(flag string) string { return " " + c.flag + flag }

func (c *trial) inStage(stage, line string) string {
	return fmt.Sprintf("export STAGE=%s REPRO=$PWD/saved.json KNOWN=$PWD/known.txt; %s", stage, line)
}

// expect runs a command, and checks its exit code and the rules for all output.
func (c *trial) expect(code int, stage, line string) string {
	c.t.Helper()
	out := c.runWithProgress(code, c.inStage(stage, line))
	c.requireReadable(out)
	return out
}

const announcement = `(seed \d+ fail(s|ed): |fails with seed \d+)`

// listedFailure matches a failure in a list, with the two lines that follow it.
var listedFailure = regexp.MustCompile(`(new safety failure|different failure|also found)(.*\n){1,3}`)

func (c *trial) requireReadable(out string) {
	c.t.Helper()
	require.NotRegexp(c.t, `\bnN\b|write N\b`, out, "masked text is only for matching")
	require.NotRegexp(c.t, `go test .* -sim\.|-run '`, out, "a command must also run in PowerShell and cmd.exe")
	for _, failure := range listedFailure.FindAllString(out, -1) {
		require.Regexp(c.t, `seed[ =]\d|\.json`, failure, out)
	}
}

func (c *trial) requireKnownCoversOnlyItsBug() {
	c.t.Helper()
	// With its rate, the entry could reject the other bug merely for being more frequent.
	c.run(0, "sed -i /^rate:/d known.txt")
	c.expect(0, "bug", c.search+c.with("known=$KNOWN"))
	require.Contains(c.t, c.expect(1, "other-class", c.search+c.with("known=$KNOWN")), lost)
}

func (c *trial) limit(step string) string {
	if c.limits[step] == "" {
		c.t.Skip("no flag limits this step")
	}
	return " " + c.limits[step]
}

// searchWithLimit checks that a step with too few runs still leaves a repro that works, and that confirms no half fix.
func (c *trial) searchWithLimit(step string) {
	out := c.expect(1, "bug", c.search+c.limit(step))
	confirm := "REPRO=" + group(c.t, c.repro, out) + "; " + c.confirm
	require.Contains(c.t, c.expect(1, "bug", confirm), lost)
	c.expect(1, "half-fix", confirm)
}

// endIn returns the start of a command whose budget ends in some run of a step. The pattern matches a function of the step.
func (c *trial) endIn(pattern string, run int) string {
	if !c.inProcess {
		c.t.Skip("the runs are in other processes")
	}
	return fmt.Sprintf("GOMAXPROCS=1 END_IN='%s' END_AT=%d ", pattern, run)
}

const budgetEnds = "THE BUDGET ENDS"

// cutShort runs a command from endIn, which must not pass.
func (c *trial) cutShort(stage, line string) string {
	c.t.Helper()
	out := c.expect(0, stage, "! "+line)
	require.Contains(c.t, out, budgetEnds)
	require.NotContains(c.t, out, "panic:")
	return out
}

// searchUntil checks a search whose budget ends after it has met the bug.
func (c *trial) searchUntil(step string, run int) {
	line := c.endIn(step, run) + c.search + c.with("write-known=$KNOWN")
	if c.repro == "" {
		line += " --sim.keep" // only a kept case is measured
	}
	before, _, _ := strings.Cut(c.cutShort("bug", line), budgetEnds)
	failure := lost
	if strings.HasPrefix(c.name, "simtest.") { // it prints the values only for the minimized run
		failure = "violation of n0 loses nothing"
	}
	require.Regexp(c.t, announcement+".*"+failure, before)
	c.requireNoLooseKnownEntry()
}

// requireNoLooseKnownEntry checks the list of known failures, if a search that was cut short has written one.
func (c *trial) requireNoLooseKnownEntry() {
	if _, err := os.Stat(filepath.Join(c.dir, "known.txt")); err == nil {
		c.run(0, "rm -rf testdata")
		c.requireKnownCoversOnlyItsBug()
	}
}

// interrupted yields the outputs of a failing command whose budget ends at several points, spread over its processes.
func (c *trial) interrupted(stage, line string) iter.Seq[string] {
	if c.inProcess {
		c.t.Skip("the cases above end each step")
	}
	line = "export GOMAXPROCS=1; echo $$ > pid; " + line
	all := c.launchesOf(1, c.inStage(stage, line))
	c.write("line.sh", line)
	return func(yield func(string) bool) {
		for _, percent := range []int{20, 50, 90} {
			c.run(0, "rm -f known.txt")
			n := 1 + all*percent/100
			out := c.expect(0, stage, c.atLaunch(n, "kill $(cat pid); sleep 0.5")+"! sh line.sh")
			c.t.Logf("in process %d of %d:\n%s", n, all, out)
			require.GreaterOrEqual(c.t, c.launches(), n)
			if !yield(out) {
				return
			}
		}
	}
}
