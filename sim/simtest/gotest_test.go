package simtest_test

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// goTest runs a package of testdata/regressions, which must fail, and returns its output.
func goTest(t *testing.T, name string, flags ...string) string {
	t.Helper()
	long.Only(t, "builds a test")
	args := append([]string{"test", "-vet=off", "-count=1", "./testdata/regressions/" + name}, flags...)
	out, err := exec.Command("go", args...).CombinedOutput()
	require.Error(t, err, "%s", out)
	return string(out)
}

// neededFaults returns the lines of a report between "needs" and "steps".
func neededFaults(t *testing.T, report string) []string {
	found := regexp.MustCompile(`(?s)needs:\n(.*?)\n +steps:`).FindStringSubmatch(report)
	require.NotNil(t, found, report)
	return strings.Split(found[1], "\n")
}

func TestRenamedTestIsNamed(t *testing.T) {
	require.Contains(t, goTest(t, "renamed-test", "--sim.repro=testdata/kept/TestOld-seed-125.json"), "written for TestOld")
	require.Contains(t, goTest(t, "renamed-test"), "the package has no TestOld")
}

func TestPrintedCommandPrintsOneRun(t *testing.T) {
	require.Regexp(t, `run once: .*repro.json --sim.once`, goTest(t, "print-flood", "--sim.repro=repro.json"))
	require.Equal(t, 2, strings.Count(goTest(t, "print-flood", "--sim.repro=repro.json", "--sim.once"), "DEBUG"))
}

func TestReportHasAtMostTwelveLines(t *testing.T) {
	out := goTest(t, "json-parallel", "-run=TestA")
	ours := regexp.MustCompile(`(?m)^(--- )?FAIL.*\n`).ReplaceAllString(out, "")
	require.LessOrEqual(t, strings.Count(ours, "\n"), 12, out)
}

func TestEachLineOfJSONBelongsToItsTest(t *testing.T) {
	announced := 0
	for line := range strings.Lines(goTest(t, "json-parallel", "-json")) {
		var event struct{ Test, Output string }
		require.NoError(t, json.Unmarshal([]byte(line), &event))
		if name, _, isOurs := strings.Cut(strings.TrimSpace(event.Output), ": seed"); isOurs && strings.HasPrefix(name, "Test") {
			require.Equal(t, name, event.Test)
			announced++
		}
	}
	require.Equal(t, 2, announced)
}

func TestMinimizingLeavesNoIdleFault(t *testing.T) {
	require.Len(t, neededFaults(t, goTest(t, "idle-fault", "--sim.seed=3933")), 2)

	out := goTest(t, "weak-shrinking", "--sim.seed=145", "--sim.v")
	left := regexp.MustCompile(`Minimized: \d+ faults → (\d+)(?:, \d+ message faults? → (\d+))?`).FindStringSubmatch(out)
	require.NotNil(t, left)
	faults, _ := strconv.Atoi(left[1])
	messageFaults, _ := strconv.Atoi(left[2])
	require.LessOrEqual(t, faults+messageFaults, 6)
}

func TestKeptCaseSurvivesAPing(t *testing.T) {
	long.Only(t, "builds a test")
	dir := t.TempDir()
	binary := filepath.Join(dir, "collapse.test")
	require.NoError(t, exec.Command("go", "test", "-vet=off", "-c", "-o", binary, "./testdata/regressions/weak-shrinking").Run())
	run := func(flags ...string) string {
		cmd := exec.Command(binary, flags...)
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	require.Contains(t, run("--sim.runs=1"), "PASS")
	require.Contains(t, run("-pings=false", "--sim.seed=4760", "--sim.keep"), "kept: ")
	report := run("--sim.runs=1")
	require.Regexp(t, `kept case .*"atomic" violated`, report)
	require.Contains(t, run(regexp.MustCompile(`--sim.repro=\S+`).FindString(report), "--sim.once"), `"atomic" violated`)
}

func TestCostlyStrictModeNamesLenient(t *testing.T) {
	require.Contains(t, goTest(t, "strict-cost", "-run=Broken"), "set HuntOptions.Lenient")
	require.NotContains(t, goTest(t, "idle-fault"), "Lenient")
}
