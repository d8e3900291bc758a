package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGoTestSimulatesInitOfModuleWithStandardName(t *testing.T) {
	test := inCorpus(t)
	t.Chdir(t.TempDir())
	const source = `package store

import (
	"os"
	"testing"
)

func init() { os.WriteFile("written.txt", nil, 0o644) }

func TestWritten(t *testing.T) {
	if _, err := os.Stat("written.txt"); err != nil {
		t.Error(err)
	}
}
`
	require.NoError(t, os.Mkdir("store", 0o755))
	require.NoError(t, os.WriteFile("go.mod", []byte("module index\n\ngo 1.26\n"), 0o644))
	require.NoError(t, os.WriteFile("store/store_test.go", []byte(source), 0o644))
	test(exitPass, "./store", "--runs", "1")
	require.NoFileExists(t, "store/written.txt")
}

func TestGoTestIgnoresWhatTestsDoWithTheirOutput(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitPass, "./results", "-run", "TestOutput", "--runs", "3"), ": 3 pass\n")
	out := test(exitFailed, "./results", "-run", "OnlyPlain", "--plain", "--runs", "2", "--shrink", "0")
	require.Contains(t, out, "it passes under plain go test")
}

func TestGoTestExcusesOnlyFailuresThatALackExplains(t *testing.T) {
	test := inCorpus(t)
	out := test(exitFailed, "./results", "-run", "TestLack", "--runs", "20", "--no-orders", "--fail-on", "flaky,always")
	require.Equal(t, map[string]string{
		"TestLackInDiagnostics":      "Flaky",
		"TestLackAfterFailure":       always,
		"TestLackAfterFailure/child": cannot,
		"TestLackOfUnusedFinalizer":  "Flaky",
		"TestLackOfFinalizer":        cannot,
		"TestLackOfStep/earlier":     always,
		"TestLackOfStep/build":       cannot,
		"TestLackOfStep/use":         cannot,
		"TestLackOfStep/racy":        "Flaky",
	}, classesOf(strings.Split(out, "Selected by")[0]))
	for _, name := range []string{"InDiagnostics", "OfUnusedFinalizer"} {
		replay := replayArguments(t, test(exitFailed, "./results", "-run", name, "--runs", "20", "--no-orders"))
		require.Contains(t, test(exitFailed, replay...), "lost an update")
	}
}

func TestGoTestRunsLaterSubtestsOfAFailedTest(t *testing.T) {
	test := inCorpus(t)
	out := test(exitFailed, "./results", "-run", "StepAfterFailure", "--runs", "20", "--no-orders")
	require.Equal(t, map[string]string{
		"TestStepAfterFailure":       always,
		"TestStepAfterFailure/child": cannot,
		"TestStepAfterFailure/racy":  "Flaky",
	}, classesOf(out))
}

func TestGoTestExcusesALeakThatNeedsAFinalizer(t *testing.T) {
	test := inCorpus(t)
	out := test(exitUndecided, "./results", "-run", "Janitor", "--leaks", "--runs", "2")
	require.Equal(t, map[string]string{"TestJanitor": cannot}, classesOf(out))
}

func TestGoTestBlamesNoSubtestForALaterPlainExit(t *testing.T) {
	test := inCorpus(t)
	out := test(exitUndecided, "./results", "-run", "PlainExitsLater", "--plain", "--runs", "2", "--no-orders")
	require.Equal(t, cannot, classesOf(out)["TestPlainExitsLater/use"])
}

func TestGoTestGivesSeedsToASuiteInTestMain(t *testing.T) {
	test := inCorpus(t)
	for first := 1; first <= 4; first++ {
		out := test(exitFailed, "./suite", "--seed", fmt.Sprint(first), "--runs", "20", "--shrink", "0")
		require.Equal(t, map[string]string{"TestMain": "Flaky"}, classesOf(out))
	}
	t.Setenv("SUITE", "alone")
	require.Equal(t, map[string]string{"TestMain": "Flaky"}, classesOf(test(exitFailed, "./suite", "--runs", "20", "--shrink", "0")))
}

func TestGoTestCountsEveryTestThatHasRun(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitPass, "./results", "-run", "OptionalPart"), ": 1 pass, 1 skipped\n")

	junit := filepath.Join(t.TempDir(), "junit.xml")
	test(exitFailed, "./results", "-run", "TestMain|TestBroken|IsClosed", "--runs", "2", "--junit", junit)
	report, err := os.ReadFile(junit)
	require.NoError(t, err)
	for element, want := range map[string]int{"<testcase ": 3, "<failure ": 1, "<skipped ": 1} {
		require.Equal(t, want, strings.Count(string(report), element), element)
	}
}

func TestGoTestAgreesWithLinuxOrRefuses(t *testing.T) {
	test := inCorpus(t)
	require.Contains(t, test(exitPass, "./results", "-run", "TestLinux", "--runs", "1"), ": 6 pass\n")
	require.Contains(t, test(exitUndecided, "./results", "-run", "UnknownFlag", "--runs", "1"), "0x200000 of the system call openat")
}
