package command

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/commands/gotest"
	"lightcone/experiments"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

const corpus = "../../internal/realcode/gotest/testdata/corpus"

// inCorpus makes the corpus the working directory, and returns a function that runs lightcone test and checks its exit
// code.
func inCorpus(t *testing.T) func(code int, args ...string) string {
	long.Only(t, "builds the standard library with the patch")
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	t.Chdir(corpus)
	out := t.TempDir()
	return func(code int, args ...string) string {
		t.Helper()
		var stdout, stderr bytes.Buffer
		line := []string{"test", "--out", out}
		if !slices.Contains(args, "--repro") { // a repro has its own setting
			line = append(line, "--race=false")
		}
		got := Run(experiments.Catalog(), append(line, args...), &stdout, &stderr)
		require.Equal(t, code, got, "%s%s", &stderr, &stdout)
		return stdout.String()
	}
}

func TestGoTestTakesFlagsAsGoTestDoes(t *testing.T) {
	test := gotest.Command(&cli.Env{})
	given := []string{"test", "-run", "-x", "./...", "-race", "-test.short", "-v", "-count=1", "-p", "2", "-cover", "-args", "-run"}
	want := []string{"test", "--run", "-x", "./...", "--race", "--short", "--verbose", "--count=1", "--workers", "2", "--cover", "--", "-run"}
	require.Equal(t, want, gotest.GoStyle(test, given))
}

func TestGoTestReportsAllBadFlags(t *testing.T) {
	var stdout, stderr bytes.Buffer
	args := []string{"test", "--runs", "0", "--hunt", "0s", "-timeout=-1s", "--scheduler", "fair", "-mod=mod", "--budget=0s", "--since=", "--fail-on=slow,flaky:changed"}
	require.Equal(t, exitUsage, Run(experiments.Catalog(), args, &stdout, &stderr))
	require.Contains(t, stderr.String(), `--fail-on has "slow", want`)
	require.Contains(t, stderr.String(), "which needs --since")
	for _, name := range []string{"runs", "budget", "since", "hunt", "timeout", "scheduler", "mod"} {
		require.Contains(t, stderr.String(), "--"+name+" is ")
	}
}

func TestGoTestSimulatesWholeProcess(t *testing.T) {
	test := inCorpus(t)
	require.Regexp(t, `^\d+ tests, 5 seeds: \d+ pass, 2 skipped\n`, test(exitPass, "./process", "--runs", "5"))
	require.Contains(t, test(exitUndecided, "./process", "-run", "NoSuchTest"), "No test has run")
}

func TestGoTestPassesCorrectTests(t *testing.T) {
	test := inCorpus(t)
	runs := "20"
	if tier.IsFull() {
		runs = "1000"
		test(exitPass, "./correct", "./process", "-race", "--runs", "50")
	}
	require.Contains(t, test(exitPass, "./correct", "--leaks", "--runs", runs), runs+" seeds: 22 pass\n")
}

func TestGoTestShrinksPlantedBugs(t *testing.T) {
	test := inCorpus(t)
	args := []string{"./planted", "--runs", "100", "-run", "LastItem|Mailbox|Replica|Scan"}
	bugs := 4
	if tier.IsFull() {
		args = []string{"./planted", "--runs", "3000", "-run", "Test", "-timeout", "1m"}
		bugs = 20
	}
	out := test(exitFailed, args...)
	t.Log(out)
	shrunk := regexp.MustCompile(`(?s)--- FLAKY.*?Minimized: \d+ switch(?:es)? → (\d+)`).FindAllStringSubmatch(out, -1) // the first of each test
	require.Len(t, shrunk, bugs)
	for _, m := range shrunk {
		switches, _ := strconv.Atoi(m[1])
		require.LessOrEqual(t, switches, 3)
	}
}

// lineOf returns "file:N" for the first line of a file, after the one with start, that contains text.
func lineOf(t *testing.T, file, start, text string) string {
	source, err := os.ReadFile(file)
	require.NoError(t, err)
	from := strings.Index(string(source), start)
	require.GreaterOrEqual(t, from, 0)
	at := strings.Index(string(source[from:]), text)
	require.GreaterOrEqual(t, at, 0)
	return filepath.Base(file) + ":" + strconv.Itoa(1+strings.Count(string(source[:from+at]), "\n"))
}

// group returns what the first group of a pattern matches.
func group(t *testing.T, pattern, text string) string {
	t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(text)
	require.NotNil(t, m, "no match for %s in:\n%s", pattern, text)
	return m[1]
}

// replayArguments returns the arguments of the first replay command in a report.
func replayArguments(t *testing.T, report string) []string {
	return strings.Fields(strings.ReplaceAll(group(t, `replay: lightcone test (.*)`, report), `"`, ""))
}

func TestGoTestDrawsWhoHoldsEachLock(t *testing.T) {
	test := inCorpus(t)
	t.Chdir("../locks")
	diagram := func(name string) string {
		out := test(exitFailed, ".", "-run", name, "--runs", "2", "--plain=false")
		svg, err := os.ReadFile(group(t, `diagram: (.*)`, out))
		require.NoError(t, err)
		require.NoError(t, xml.Unmarshal(svg, new(struct{})))
		return string(svg)
	}
	cycle := diagram("Cycle")
	require.Contains(t, cycle, "A holds lock 1 and waits for lock 2")
	require.Contains(t, cycle, "B holds lock 2 and waits for lock 1")
	require.Regexp(t, `>holds lock 1<.*\n.*>first\.Lock`, cycle)
	require.Regexp(t, `>waits for lock 1<.*\n.*>second\.Lock`, cycle)
	require.Equal(t, 2, strings.Count(cycle, `class="lane"`))
	require.Regexp(t, `^<svg \S+ width="3[0-8]\d"`, cycle, "it fits on a phone")

	readers := diagram("ReadTwice")
	require.Contains(t, readers, "holds lock 1 to read and waits for lock 1")
	require.Contains(t, readers, "waits for lock 1, and is next in line")

	forgotten := lineOf(t, "locks_test.go", "func TestForgottenUnlock", "// forgotten")
	require.Contains(t, diagram("Forgotten"), "A waits for lock 1; B holds lock 1 since "+forgotten+"<")

	holder := lineOf(t, "locks_test.go", "func TestOverwrittenMutex", "// the real holder")
	require.Contains(t, diagram("Overwritten"), "A waits for lock 1; B holds lock 1 since "+holder+"<")

	stuck := lineOf(t, "locks_test.go", "func TestMutexAsSignal", "// stuck")
	require.Contains(t, diagram("Signal"), stuck)
	require.NotContains(t, cycle, "not for a lock")
}

func TestGoTestExplainsAndReplays(t *testing.T) {
	test := inCorpus(t)
	out := test(exitFailed, "./planted", "-run", "Mailbox", "--runs", "100")
	// The receiver has found the mailbox empty, and misses the signal that comes before it waits.
	waits := lineOf(t, "planted/mailbox.go", ") Receive(", "<-m.")
	signals := lineOf(t, "planted/mailbox.go", "package ", "case m.wake")
	require.Contains(t, out, "goroutine A was delayed at "+waits+" (receive), and B ran "+signals+" (select) first")
	require.Contains(t, out, "deadlock: all goroutines are blocked")

	diagram, err := os.ReadFile(group(t, `diagram: (.*)`, out))
	require.NoError(t, err)
	require.NoError(t, xml.Unmarshal(diagram, new(struct{})))
	require.Equal(t, 2, strings.Count(string(diagram), `class="lane"`))

	replay := replayArguments(t, out)
	first := test(exitFailed, replay...)
	require.Equal(t, first, test(exitFailed, append(replay, "-p", "1")...))
	digest := group(t, `digest (\w+)`, first)
	require.Contains(t, test(exitFailed, append(replay, "-v", "--shrink", "0")...), digest)
	if tier.IsFull() {
		require.Contains(t, test(exitFailed, append(replay, "--debug")...), " dlv exec ")
	}
}

// corpusFiles returns the files below the working directory.
func corpusFiles(t *testing.T) map[string]string {
	files := map[string]string{}
	require.NoError(t, filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			var text []byte
			text, err = os.ReadFile(path)
			files[path] = string(text)
		}
		return err
	}))
	return files
}

const always, cannot = "Always fails in simulation", "Cannot be simulated"

// classesOf returns the heading under which a report lists each test.
func classesOf(report string) map[string]string {
	overview, _, _ := strings.Cut(report, "\n---")
	classes := map[string]string{}
	class := ""
	for line := range strings.Lines(overview) {
		if names, ok := strings.CutPrefix(strings.TrimSpace(line), "likewise: "); ok {
			for name := range strings.SplitSeq(names, ", ") {
				classes[name] = class
			}
		} else if name, _, ok := strings.Cut(line, ": "); ok && strings.HasPrefix(name, "  ") {
			classes[name[2:]] = class
		} else {
			class = strings.TrimSuffix(line, ":\n")
		}
	}
	return classes
}

func TestGoTestSortsTests(t *testing.T) {
	test := inCorpus(t)
	before := corpusFiles(t)
	out := test(exitNondeterminism, "./troubled", "--leaks", "--shrink", "0", "-run", "Test", "-skip", "Polls|Parallel")
	require.Equal(t, before, corpusFiles(t))

	require.Equal(t, map[string]string{
		"TestDependsOnMapOrder":       "Flaky",
		"TestOverwritesOwnSource":     "Flaky with other tests",
		"TestFailsEverywhere":         always,
		"TestFailsOnlyInSimulation":   always,
		"TestSubtests/panics":         always,
		"TestSubtests/hangs":          always,
		"TestUnlocksTwice":            always,
		"TestLeaks":                   always,
		"TestReadsRealClock":          "Nondeterministic",
		"TestStartsChildProcess":      cannot,
		"TestIgnoresOutsideHost":      cannot,
		"TestSubtests/starts_a_child": cannot,
	}, classesOf(out))
	require.Contains(t, out, ": 6 pass, ") // with the subtests before and after those that end the process
	for _, reason := range []string{
		"got 1,\n        want 2\n", "panic: in the background", "partial deadlock", "fatal error: sync: unlock of unlocked mutex",
		"blocked in chan send", "os/exec cannot be simulated", "the outside host example.com",
	} {
		require.Contains(t, out, reason)
	}
	test(exitPass, "./troubled", "-run", "Leaks", "--runs", "1")
	test(exitUndecided, "./troubled", "-run", "Passes|ChildProcess", "--runs", "1")
	require.Contains(t, test(exitFailed, "./troubled", "-run", "Polls", "--seed", "1", "-timeout", "5s", "--shrink", "0"), "timeout: ")
	require.Contains(t, test(exitFailed, "./troubled", "-run", "MapOrder"), "depends on the order of a loop over a map")
}

func TestGoTestBlamesRightSubtest(t *testing.T) {
	test := inCorpus(t)
	out := test(exitFailed, "./subtests", "-run", "Parent|Paths|Steps", "--runs", "2", "--shrink", "0")
	require.Equal(t, map[string]string{
		"TestParentFailsToo":       always,
		"TestParentFailsToo/child": always,
		"TestPaths/users":          always,
		"TestPaths/users/1":        always,
		"TestPaths/items/1":        always,
		"TestSteps/panics":         always,
	}, classesOf(out))
	require.Contains(t, out, ": 3 pass, ")
	require.Contains(t, replayArguments(t, test(exitFailed, "./subtests", "-run", "NeedsEarlier")), "^TestNeedsEarlierStep$")
	require.Contains(t, test(exitFailed, "./subtests", "-run", "Endless", "--runs", "1", "--shrink", "0"), "the rest did not run")
}

func TestGoTestSeesThroughTestMain(t *testing.T) {
	test := inCorpus(t)
	run := func(setup string, code int, args ...string) string {
		t.Setenv("SETUP", setup)
		return test(code, append([]string{"./setup", "--runs", "2", "--shrink", "0"}, args...)...)
	}
	for _, setup := range []string{"silent", "terse", "redirected", "closed", "tolerant"} {
		out := run(setup, exitFailed, "-run", "Test|Example")
		require.Equal(t, map[string]string{"TestFails": always}, classesOf(out), setup)
		require.Contains(t, out, ": 2 pass, ", setup)
	}
	run("", exitUsage, "-args", "-unknown")
	run("", exitUsage, "-run", "(")
	require.Contains(t, run("absent", exitUndecided), "TestMain exits before it runs any test")
	require.Equal(t, "Flaky", classesOf(run("flaky", exitFailed, "-run", "Passes", "--runs", "20"))["TestPasses"])
	run("watchdog", exitPass, "-skip", "Fails", "--leaks")
}

func TestGoTestComparesWithPlainRun(t *testing.T) {
	test := inCorpus(t)
	before := corpusFiles(t)
	out := test(exitFailed, "./troubled", "./subtests", "-run", "TestFails", "--plain", "--runs", "3", "--shrink", "0")
	require.Equal(t, before, corpusFiles(t))
	require.Regexp(t, "TestFailsAfterCollection: fails .*; it also fails under plain go test", out)
	require.Contains(t, out, "TestFailsEverywhere: fails in all 3 seeds; it also fails under plain go test")
	require.Contains(t, out, "TestFailsOnlyInSimulation: fails in all 3 seeds; it passes under plain go test")
}

func TestGoTestFindsInterferenceOfParallelTests(t *testing.T) {
	test := inCorpus(t)
	out := test(exitFailed, "./troubled", "-run", "Parallel", "--runs", "100", "-failfast", "-p", "1")
	require.Contains(t, out, "but only in parallel with other tests")
	replay := replayArguments(t, out)
	require.NotContains(t, strings.Join(replay, " "), "Bystander")
	require.Contains(t, test(exitFailed, replay...), "the setting belongs to")
}

func TestGoTestPrintsEvents(t *testing.T) {
	out := inCorpus(t)(exitUsage, "-json", "-tags", "broken", "./troubled", "./broken", "-run", "Passes|Subtests", "--runs", "1", "--shrink", "0")
	results := map[string]string{}
	running := map[string]bool{}
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var e struct{ Action, Package, Test string }
		require.NoError(t, d.Decode(&e))
		name := strings.TrimSpace(filepath.Base(e.Package) + " " + e.Test)
		switch e.Action {
		case "start", "run":
			running[name] = true
		case "pass", "fail", "skip":
			require.True(t, running[name], name)
			delete(running, name)
			results[name] = e.Action
		}
	}
	require.Empty(t, running)
	require.Equal(t, map[string]string{
		"broken":                               "fail",
		"troubled":                             "fail",
		"troubled TestPasses":                  "pass",
		"troubled TestSubtests":                "fail",
		"troubled TestSubtests/first":          "pass",
		"troubled TestSubtests/panics":         "fail",
		"troubled TestSubtests/hangs":          "fail",
		"troubled TestSubtests/starts_a_child": "skip",
		"troubled TestSubtests/last":           "pass",
	}, results)
}

func TestGoTestWithC(t *testing.T) {
	test := inCorpus(t)
	tier.OnlyFull(t, "builds the standard library with cgo")
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("needs a C compiler")
	}
	t.Setenv("CGO_ENABLED", "1")
	require.Regexp(t, `1 pass, 1 cannot be simulated\s+Cannot be simulated:\s+TestCallsC: cgo`, test(exitUndecided, "./native"))
	require.Contains(t, test(exitFailed, "./racy", "-race", "--seed", "1"), "data race")
}

// impatient is a test that waits for a goroutine with the statement in its verb.
const impatient = `package job

import (
	"testing"
	"time"
)

func TestJob(t *testing.T) {
	done := make(chan bool, 1)
	go func() {
		time.Sleep(time.Millisecond)
		done <- true
	}()
	%s
	if len(done) == 0 {
		t.Log("giving up")
		t.Error("the job is not done")
	}
}
`

func TestGoTestGoesFromFailureToFix(t *testing.T) {
	test := inCorpus(t)
	t.Chdir(t.TempDir())
	write := func(file, text string) { require.NoError(t, os.WriteFile(file, []byte(text), 0o644)) }
	waitWith := func(statement string) { write("job_test.go", fmt.Sprintf(impatient, statement)) }
	write("go.mod", "module job\n\ngo 1.26\n")

	waitWith("time.Sleep(5 * time.Millisecond)")
	out := test(exitFailed, "--runs", "60", "--write-known", "known.txt")
	require.Regexp(t, `log: job_test.go:\d+: giving up \(or similar`, out)
	repro := group(t, `--repro (\S+)`, out)
	seed := group(t, `--seed (\d+)`, out)
	require.Contains(t, test(exitFailed, "--repro", repro), "The build is the same")
	saved, err := os.ReadFile(repro)
	require.NoError(t, err)
	write("other.json", strings.Replace(string(saved), `"digest": "`, `"digest": "0`, 1))
	test(cli.ExitCode(sim.Nondeterminism), "--repro", "other.json")

	waitWith("\ntime.Sleep(6 * time.Millisecond)")
	require.Contains(t, test(exitPass, "--runs", "60", "--known", "known.txt"), "1 with known failures\nknown, in ")
	out = test(exitFailed, "--repro", repro)
	require.Regexp(t, `^The code has changed.*\nstill failing.* before`, out)
	require.Contains(t, test(exitFailed, "--repro", group(t, `--repro (\S+)`, out)), "The build is the same")

	waitWith("t.Skip()")
	require.Contains(t, test(exitUndecided, "--repro", repro, "--runs", "30"), "undecided")

	waitWith("done <- <-done")
	require.Contains(t, test(exitPass, "--repro", repro, "--runs", "60"), "not found again")
	require.Contains(t, test(exitUndecided, "--repro", repro, "--runs", "2"), "undecided")
	require.Regexp(t, `matched nothing.*\n.*one seed proves nothing`, test(exitPass, "--seed", seed, "--known", "known.txt"))
}
