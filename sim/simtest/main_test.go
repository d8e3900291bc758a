package simtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// testLibraries runs go test on testdata/libraries, and returns its output.
func testLibraries(t *testing.T, wantPass bool, flags ...string) string {
	t.Helper()
	long.Only(t, "builds a test with the runtime patch")
	args := append([]string{"test", "-vet=off", "-count=1", "-v", "./testdata/libraries"}, flags...)
	out, err := exec.Command("go", args...).CombinedOutput()
	require.Equal(t, wantPass, err == nil, "%s", out)
	require.NotContains(t, string(out), "was not replayed")
	return string(out)
}

func TestMainFindsTheBugOfAnUneditedLibrary(t *testing.T) {
	out := testLibraries(t, false, "-run=TestLibrary", "-tags=mine")
	require.Contains(t, out, "violated: more votes than peers")
	_, report, _ := strings.Cut(out, "seeds failed)") // a slow hunt also prints the summary in advance
	require.Equal(t, 1, strings.Count(report, "is duplicated"), out)
	repro := regexp.MustCompile(`(--sim.repro=\S+) -tags=mine --sim.once\n`).FindStringSubmatch(out)
	require.NotNil(t, repro, out)

	particulars, err := os.ReadFile(regexp.MustCompile(`diagram: (.*)\.html`).FindStringSubmatch(out)[1] + ".txt")
	require.NoError(t, err)
	digest := regexp.MustCompile(`digest \w{16}`).FindString(string(particulars))
	require.NotEmpty(t, digest)
	require.Contains(t, testLibraries(t, false, "-run=TestLibrary", "-tags=mine", repro[1], "--sim.v"), digest)
}

func TestMainIsSuggestedForNondeterminism(t *testing.T) {
	out := testLibraries(t, false, "-run=TestLibrary", "-tags=withoutmain")
	require.Contains(t, out, "nondeterminism")
	require.Contains(t, out, "func TestMain(m *testing.M) { simtest.Main(m) }")
}

func TestMainRepeatsInOtherProcessesAndWithCoverage(t *testing.T) {
	plain := testLibraries(t, true, "-run=Probe", "-cpu=1")
	require.NotContains(t, plain, "not controlled")
	covered := testLibraries(t, true, "-run=Probe", "-cpu=4", "-cover")
	require.Contains(t, covered, "coverage: 100.0%")
	hashes := regexp.MustCompile(`(?m)^probe .*`)
	require.Regexp(t, hashes, plain)
	require.Equal(t, hashes.FindAllString(plain, -1), hashes.FindAllString(covered, -1))
}

func TestMainCoversOtherPackages(t *testing.T) {
	file := filepath.Join(t.TempDir(), "profile")
	testLibraries(t, false, "-run=TestLibrary", "-coverpkg=.", "-coverprofile="+file)
	profile, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Regexp(t, `simtest/hunt.go:.* 1\n`, string(profile))
}

func TestMainNamesWhatCannotRepeat(t *testing.T) {
	out := testLibraries(t, false, "-run=TestHazards")
	require.Contains(t, out, "nondeterminism")
	require.NotContains(t, out, "func TestMain")
	source, err := os.ReadFile("testdata/libraries/failures_test.go")
	require.NoError(t, err)
	lines := strings.Split(string(source), "\n")
	for _, what := range []string{"starts a goroutine", "sets a timer", "ranges over a map"} {
		i := slices.IndexFunc(lines, func(line string) bool { return strings.HasSuffix(line, what) })
		require.Regexp(t, fmt.Sprintf(`a handler %s.*failures_test.go:%d `, what, i+1), out)
	}
}

func TestMainReplaysInANewProcess(t *testing.T) {
	out := testLibraries(t, false, "-run=TestProcessID")
	require.Contains(t, out, "does not repeat in a new process")
	require.NotContains(t, out, "replay:")

	out = testLibraries(t, false, "-run=TestLaterCalls", "-count=2")
	require.NotContains(t, out, "nondeterminism")
	require.Equal(t, 4, strings.Count(out, "replay:"), out)
}

func TestMainReportsExitWithSeedAndMessage(t *testing.T) {
	reports := strings.Split(testLibraries(t, false, "-run=TestExit$"), "=== RUN   TestExit/")[1:]
	require.Len(t, reports, 8)
	for _, report := range reports {
		require.Contains(t, report, "--sim.seed=")
		if strings.HasPrefix(report, "silent") {
			require.Contains(t, report, "os.Exit(0) on n1")
		} else {
			require.Contains(t, report, "os.Exit(1) after logging: cannot happen")
		}
	}
	require.NotContains(t, testLibraries(t, false, "-run=TestExitAfterRuns"), "panic")
}

func TestMainNamesTheSeedOfOtherFailures(t *testing.T) {
	for name, message := range map[string]string{"unlock": "unlocked mutex", "overflow": "stack overflow", "outer": "cannot happen"} {
		out := testLibraries(t, false, "-run=TestSeed7/"+name)
		require.Regexp(t, `(?s)`+message+`.*seed 7 fails.*replay: go test`, out)
	}
}
