package tests

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

const timingChapter = "docs/guide/2-timing-and-faults.md"

// TestGuideFigures keeps each picture of the guide equal to what a command of its chapter draws.
func TestGuideFigures(t *testing.T) {
	long.Only(t, "builds the command")
	for _, c := range []struct {
		chapter, figure string
		commands        []string // the end of each command that the picture needs
		drawn           string
	}{
		{"1-first-run", "first-crash", []string{"--out out/crash"}, "out/crash/lanes.svg"},
		{"2-timing-and-faults", "heartbeats-sync", []string{"--out sync.svg"}, "sync.svg"},
		{"2-timing-and-faults", "heartbeats-async", []string{"--out async.svg"}, "async.svg"},
		{"2-timing-and-faults", "heartbeats-crash", []string{"--out crash.svg"}, "crash.svg"},
		{"6-measure", "retries", []string{"--out out/grid", "--out retries.svg"}, "retries.svg"},
		{"6-measure", "limit", []string{"--out out/limit"}, "out/limit/limit.svg"},
		{"7-availability", "series", []string{"run pair.yaml"}, "out/pair-1/lanes.svg"},
		{"7-availability", "block-diagram", []string{"--out out/web"}, "out/web/diagram.svg"},
		{"7-availability", "failover", []string{"run raft --crash leader"}, "out/raft-1/lanes.svg"},
		{"7-availability", "three-clients", []string{"sweep clients.yaml"}, "out/clients/latency-over-time.svg"},
	} {
		t.Run(c.figure, func(t *testing.T) {
			t.Parallel()
			text, blocks := readme(t, "docs/guide/"+c.chapter+".md")
			require.Contains(t, text, "](../figures/"+c.figure+".svg)")
			dir := t.TempDir()
			for _, b := range blocks {
				saveFile(t, dir, b)
			}
			for _, end := range c.commands {
				lines := regexp.MustCompile(`(?m)^lightcone .*`+regexp.QuoteMeta(end)+`$`).FindAllString(text, -1)
				require.Len(t, lines, 1, end)
				runLine(t, dir, buildCommand(t), lines[0])
			}
			drawn, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(c.drawn)))
			require.NoError(t, err)
			requireFile(t, "docs/figures/"+c.figure+".svg", string(drawn))
		})
	}
}

// TestGuideShowsTestedGoForms checks that each row of the chapter's tables pairs a flag with the Go form that
// TestGoFormsGiveTheDigestsOfTheirFlags compares it with.
func TestGuideShowsTestedGoForms(t *testing.T) {
	const maxColumns = 80
	tested, err := os.ReadFile("../command/goforms_test.go")
	require.NoError(t, err)
	text, _ := readme(t, timingChapter)
	rows := regexp.MustCompile("(?m)^\\|.*\\| `(--.*)` \\| `.*` \\| `(.*)` \\|$").FindAllStringSubmatch(text, -1)
	require.Len(t, rows, 10)
	require.Len(t, rows, strings.Count(text, "| `--"), "every row with a flag has a Go form")
	for _, row := range rows {
		flags, form := row[1], row[2]
		assert.LessOrEqual(t, len(flags), maxColumns, flags)
		assert.LessOrEqual(t, len(form), maxColumns, form)
		if strings.HasPrefix(form, "fault.") {
			form = "fault.Inject(" + form + ")"
		}
		assert.Regexp(t, regexp.QuoteMeta(`"`+flags+`":`)+` +\{\w+: `+regexp.QuoteMeta(form+"},"), string(tested))
	}
}

// TestGuideProgram runs the Go program of the chapter on timing, and compares its output with the block that follows it.
func TestGuideProgram(t *testing.T) {
	long.Only(t, "builds a program")
	_, blocks := readme(t, timingChapter)
	program, output := blocks[len(blocks)-2], blocks[len(blocks)-1]
	require.Equal(t, []string{"go", "text"}, []string{program.language, output.language})
	dir := t.TempDir()
	saveFile(t, dir, program)
	write(t, filepath.Join(dir, "go.mod"), "module example.org/mine\n\ngo 1.26.0\n")
	run(t, dir, "go", "work", "init", ".", absolute(t, repository))
	require.Equal(t, output.text, run(t, dir, "go", "run", "./watch"))
}
