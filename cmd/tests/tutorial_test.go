package tests

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// bankChapters are the chapters of the guide that develop one protocol, in one module.
var bankChapters = []string{testingTutorial, "docs/guide/4-find-bugs.md", "docs/guide/5-fix-a-failure.md"}

// TestTestingTutorial follows the pages that create a module and test it.
func TestTestingTutorial(t *testing.T) {
	tier.OnlyFull(t, "builds a module")
	t.Run("bank", testBankChapters)
	t.Run("flaky", testFlakyExample)
}

// testBankChapters follows the chapters in order, and checks that their diagram is the one that the last failure drew.
func testBankChapters(t *testing.T) {
	r := reader{bin: buildCommand(t), dir: t.TempDir()}
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("LIGHTCONE_RANGE", "") // the chapters show the default seeds
	for _, page := range bankChapters {
		r.follow(t, page)
	}
	drawn, err := os.ReadFile(strings.TrimSuffix(r.repro, ".json") + ".svg")
	require.NoError(t, err)
	requireFile(t, "docs/figures/lost-deposit.svg", string(drawn))
	require.Len(t, glob(t, filepath.Join(r.dir, "bank", "testdata", "kept", "*.json")), 1)
}

// testFlakyExample follows the page on flaky tests, and checks that its diagram is what the command wrote.
func testFlakyExample(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("lightcone test needs Linux")
	}
	module := testCommands(t, buildCommand(t), flakyPage)
	_, blocks := readme(t, flakyPage)
	diagram := regexp.MustCompile(`diagram: (.*)`).FindStringSubmatch(find(t, blocks, "text", 0).text)[1]
	drawn, err := os.ReadFile(filepath.Join(module, diagram))
	require.NoError(t, err)
	requireFile(t, "docs/figures/flaky-schedule.svg", string(drawn))
}

// reader does what the chapters tell their reader to do.
type reader struct {
	bin, dir string
	repro    string // the file that the word FILE stands for in a command
}

// follow is like testCommands, and also applies each diff block to the bank.
func (r *reader) follow(t *testing.T, page string) {
	text, blocks := readme(t, page)
	var out string
	for i := range blocks {
		switch b := blocks[i]; b.language {
		case "diff":
			applyDiff(t, filepath.Join(r.dir, "bank", "bank_test.go"), b.text)
		case "sh":
			for line := range strings.Lines(b.text) {
				out = r.run(t, strings.TrimSpace(line))
			}
		case "text":
			if *update {
				rewrite(t, page, text, b, asLongAs(b.text, out))
				text, blocks = readme(t, page)
			}
			require.Equal(t, blocks[i].text, asLongAs(b.text, out), "an output differs from %s: run make figures", page)
		default:
			saveFile(t, r.dir, b)
		}
	}
}

var (
	// newRepro matches the repro of a failure that a hunt has just found, and not that of a kept case.
	newRepro = regexp.MustCompile(`run once: .* --sim\.repro=(\S+[/\\]seed-\d+\.json)`)
	// preview matches the summary that a hunt prints in advance if its report takes long, as on a busy machine.
	preview = regexp.MustCompile(`(?m)^TestDeposit: seed .*\n(?: {4}.*\n)*? {4}replay: .*\n`)
	// unshownLines matches the lines of go test itself, and lines of progress.
	unshownLines = regexp.MustCompile(`(?m)^(=== RUN|--- |FAIL|PASS|ok  |running the | {4}replay: |tried \d+ of |TestDeposit: (seed|now|violation) ).*\n`)
	// logPrefix matches what go test puts before each line of a test's log.
	logPrefix = regexp.MustCompile(`(?m)^( {4}\w+\.go:\d+: | {8})`)
	// failureDir matches the temporary folder of a failure's files.
	failureDir = regexp.MustCompile(`[^\s=]*lightcone-tests\S*/TestDeposit/`)
)

// run runs a command, and returns its output as the chapters show it.
func (r *reader) run(t *testing.T, line string) (out string) {
	r.dir, out = runLine(t, r.dir, r.bin, strings.Replace(line, "FILE", r.repro, 1))
	if m := newRepro.FindStringSubmatch(out); m != nil {
		r.repro = m[1]
	}
	out = preview.ReplaceAllString(out, "")
	out = unshownLines.ReplaceAllString(out, "")
	out = logPrefix.ReplaceAllString(out, "")
	return failureDir.ReplaceAllString(out, "/tmp/.../")
}

// applyDiff edits a file as a diff without headers says. The lines that the diff keeps or removes must occur exactly once.
func applyDiff(t *testing.T, file, diff string) {
	t.Helper()
	var before, after strings.Builder
	for line := range strings.Lines(diff) {
		if line[0] != '+' {
			before.WriteString(line[1:])
		}
		if line[0] != '-' {
			after.WriteString(line[1:])
		}
	}
	source, err := os.ReadFile(file)
	require.NoError(t, err)
	write(t, file, replaceOnce(t, block{text: string(source)}, before.String(), after.String()).text)
}
