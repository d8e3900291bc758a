package tests

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// TestREADMEDiagram keeps the README's plot equal to what its first command draws.
func TestREADMEDiagram(t *testing.T) {
	long.Only(t, "builds the command")
	_, blocks := readme(t, "README.md")
	dir := t.TempDir()
	first, _, _ := strings.Cut(find(t, blocks, "sh", 0).text, "\n")
	runLine(t, dir, buildCommand(t), first)
	plots := glob(t, filepath.Join(dir, "out", "*", "timeline.svg"))
	require.Len(t, plots, 1)
	drawn, err := os.ReadFile(plots[0])
	require.NoError(t, err)
	requireFile(t, "docs/figures/leader-crash.svg", string(drawn))
}

// TestREADMETest checks that the README's functions are those of the protocol in the guide.
func TestREADMETest(t *testing.T) {
	_, shown := readme(t, "README.md")
	_, chapter := readme(t, testingTutorial)
	for function := range strings.SplitSeq(find(t, shown, "go", 0).text, "\n\n") {
		require.Contains(t, find(t, chapter, "go", 0).text, function)
	}
}

// claimAndSteps matches a failure summary up to its last marked step, and captures its indentation. The lines after that
// step have temporary paths.
var claimAndSteps = regexp.MustCompile(`invariant .*\n( +)(?:.*\n)+ +> .*\n`)

// summaryIn returns the failure summary in the output of go test, without its indentation.
func summaryIn(t *testing.T, out string) string {
	t.Helper()
	_, report, _ := strings.Cut(out, "--- FAIL") // on a slow machine, the summary is also printed ahead of the report
	match := claimAndSteps.FindStringSubmatch(report)
	require.NotNil(t, match, out)
	var summary strings.Builder
	for line := range strings.Lines(match[0]) {
		summary.WriteString(strings.TrimPrefix(line, match[1]))
	}
	return summary.String()
}

// TestDocumentedSummary runs the README's protocol in a module of its own, and compares the failure summary.
func TestDocumentedSummary(t *testing.T) {
	long.Only(t, "builds a module")
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("LIGHTCONE_RANGE", "") // the README shows the default seeds
	text, blocks := readme(t, "README.md")
	dir := t.TempDir()
	run(t, dir, "go", "mod", "init", "example.org/mine")
	run(t, dir, "go", "work", "init", ".", absolute(t, repository))
	_, chapter := readme(t, testingTutorial)
	saveFile(t, dir, find(t, chapter, "go", 0))

	summary := summaryIn(t, runWith(t, 1, dir, "go", "test", "./bank"))
	shown := find(t, blocks, "text", 1)
	if *update {
		rewrite(t, "README.md", text, shown, summary)
		return
	}
	require.Equal(t, shown.text, summary, "run make figures")
}
