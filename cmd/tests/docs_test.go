package tests

import (
	"flag"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

var update = flag.Bool("update", false, "rewrite the command output, the code and the reference pages in the documentation")

// Pages that some test reads by name.
const (
	declarePage     = "docs/howto/declare-a-protocol.md"
	flakyPage       = "docs/howto/find-flaky-tests.md"
	raftPage        = "docs/howto/build-on-raft.md"
	install         = "docs/howto/install.md"
	fixingTutorial  = "docs/howto/test-a-program.md"
	testingTutorial = "docs/guide/3-write-a-protocol.md"
)

// block is one fenced block of a page.
type block struct {
	language   string
	text       string
	start, end int // the position of the text
}

var fence = regexp.MustCompile("(?ms)^```([a-z]+)\n(.*?)^```$")

func readme(t *testing.T, page string) (text string, blocks []block) {
	t.Helper()
	data, err := os.ReadFile("../../" + page)
	require.NoError(t, err)
	for _, m := range fence.FindAllSubmatchIndex(data, -1) {
		blocks = append(blocks, block{string(data[m[2]:m[3]]), string(data[m[4]:m[5]]), m[4], m[5]})
	}
	return string(data), blocks
}

// rewrite replaces the text of a block.
func rewrite(t *testing.T, page, whole string, b block, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile("../../"+page, []byte(whole[:b.start]+text+whole[b.end:]), 0o644))
}

// TestDocumentedCommands runs the commands in the sh blocks of the README and the manual, in one fresh directory for each page.
// If a text block follows a command, it must equal the output. Blocks of the language console need a shell or keep running;
// consoleBlocks names the test that runs each of them. TestTestingTutorial runs the pages that create a module.
func TestDocumentedCommands(t *testing.T) {
	long.Only(t, "builds the command, and runs whole studies")
	bin := buildCommand(t)
	for _, name := range append(manualPages(t), "../../README.md", "../../protocols/classics/README.md") {
		if page := filepath.ToSlash(name)[len("../../"):]; page != flakyPage && !slices.Contains(bankChapters, page) {
			t.Run(page, func(t *testing.T) {
				if page == fixingTutorial && runtime.GOOS != "linux" {
					t.Skip("programs need Linux")
				}
				t.Parallel()
				testCommands(t, bin, page)
			})
		}
	}
	t.Run("reference", func(t *testing.T) { testReference(t, bin) })
}

// built holds the command, which the tests share because linking it takes seconds.
var built struct {
	sync.Mutex
	dir  string
	done bool
}

func TestMain(m *testing.M) {
	var err error
	if built.dir, err = os.MkdirTemp("", "lightcone-command-"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(built.dir)
	m.Run()
}

// buildCommand builds lightcone once, and returns the path of the program.
func buildCommand(t *testing.T) string {
	built.Lock()
	defer built.Unlock()
	bin := filepath.Join(built.dir, "lightcone")
	if !built.done {
		run(t, repository, "go", "build", "-o", bin, "./cmd/lightcone")
		built.done = true
	}
	return bin
}

// testProgress matches the lines in which lightcone test shows its progress, which depend on the machine's speed.
var testProgress = regexp.MustCompile(`(?m)^(building |seed \d+ of |shrinking |running \S+ under plain |\w+ fails with seed ).*\n`)

// programProgress matches the lines in which a hunt of programs shows its progress.
var programProgress = regexp.MustCompile(`(?m)^building \S+ from .*\n`)

// stageProgress matches what any hunt, run or replay prints on standard error while it works.
var stageProgress = regexp.MustCompile(`(?m)^\S+: (running seeds|a failure was found|seed \d+ failed|grouping|minimizing|measuring|explaining|comparing|trying|repeating)\b.*\n`)

// rowProgress matches the lines in which tolerates names the row that it is working on, which only a slow machine prints.
var rowProgress = regexp.MustCompile(`(?m)^\S+: .* \(\d+ of \d+\)\n`)

var exitComment = regexp.MustCompile(`  # exit code (\d)$`)

// testCommands runs the sh blocks of a page, and returns the directory in which the last command ran.
func testCommands(t *testing.T, bin, page string) string {
	text, blocks := readme(t, page)
	work := filepath.Join(t.TempDir(), "work")
	require.NoError(t, os.Mkdir(work, 0o755))
	for i := range blocks {
		saveFile(t, work, blocks[i])
		if blocks[i].language != "sh" {
			continue
		}
		var out string
		for line := range strings.Lines(blocks[i].text) {
			var printed string
			work, printed = runLine(t, work, bin, strings.TrimSpace(line))
			if !strings.HasPrefix(line, "make ") { // which is not run
				out = printed
			}
		}
		if i+1 < len(blocks) && blocks[i+1].language == "text" {
			out = asLongAs(blocks[i+1].text, out)
			if *update {
				rewrite(t, page, text, blocks[i+1], out)
				text, blocks = readme(t, page)
			}
			require.Equal(t, blocks[i+1].text, out, "the output of %q differs from the page: run make figures", blocks[i].text)
		}
	}
	return work
}

// asLongAs cuts an output to the length of a block that shows only its first lines, and says so in a last line of three dots.
// If the block also starts with such a line, it shows the output from the line that begins with the block's first two words.
func asLongAs(block, out string) string {
	const more = "...\n"
	if shown, startsLater := strings.CutPrefix(block, more); startsLater {
		start := strings.Join(strings.SplitN(shown, " ", 3)[:2], " ")
		i := strings.Index("\n"+out, "\n"+start)
		if i < 0 {
			return out
		}
		return more + asLongAs(shown, out[i:])
	}
	shown, isExcerpt := strings.CutSuffix(block, "\n"+more)
	if !isExcerpt {
		return out
	}
	lines := strings.SplitAfter(out, "\n")
	return strings.Join(lines[:min(len(lines), strings.Count(shown, "\n")+1)], "") + more
}

// runLine runs one documented command in dir, and returns the directory for the next command and the output. A make target is only
// looked up, since this test is part of one.
func runLine(t *testing.T, dir, bin, line string) (next, out string) {
	code := 0
	if m := exitComment.FindStringSubmatch(line); m != nil {
		code = int(m[1][0] - '0')
	}
	line, _, _ = strings.Cut(line, "  #")
	args := words(strings.Replace(line, "go run ./cmd/lightcone ", "lightcone ", 1))
	switch args[0] {
	case "make":
		require.True(t, isMakeTarget(t, args[1]), "the page names the target %s, which does not exist", args[1])
	case "cd":
		return filepath.Join(dir, args[1]), ""
	case "go":
		out = runWith(t, code, dir, "go", args[1:]...)
	case "lightcone":
		out = runWith(t, code, dir, bin, args[1:]...)
		if args[1] == "test" {
			out = testProgress.ReplaceAllString(out, "")
		}
		if args[1] == "tolerates" {
			out = rowProgress.ReplaceAllString(out, "")
		}
		out = programProgress.ReplaceAllString(out, "")
	default:
		t.Fatalf("cannot run %q, want lightcone, go, make or cd", line)
	}
	return dir, out
}

// isMakeTarget reports whether the Makefile has a target. Each check, and each group of checks, is a target too.
func isMakeTarget(t *testing.T, name string) bool {
	makefile, err := os.ReadFile("../../Makefile")
	require.NoError(t, err)
	checks, err := os.ReadFile("../../.ci/checks.yaml")
	require.NoError(t, err)
	asCheck := regexp.MustCompile(`(?m)^  - name: ` + regexp.QuoteMeta(name) + `(/|$)`)
	return strings.Contains(string(makefile), "\n"+name+": ##") || asCheck.Match(checks)
}

var fileComment = regexp.MustCompile(`^(?:#|;|//) (\S+\.(?:yaml|edn|go))\n`)

// saveFile writes a block to a file if its first line is a comment with the file's name. Every scenario must have one.
func saveFile(t *testing.T, dir string, b block) {
	t.Helper()
	m := fileComment.FindStringSubmatch(b.text)
	if m == nil {
		require.NotContains(t, []string{"yaml", "edn"}, b.language, "want a comment with the file's name before %q", b.text)
		return
	}
	name := filepath.Join(dir, filepath.FromSlash(m[1]))
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
	write(t, name, b.text)
}

// words splits a command into its words. A word may be in double or single quotes.
func words(line string) (list []string) {
	for _, m := range regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`).FindAllStringSubmatch(line, -1) {
		list = append(list, m[1]+m[2]+m[3])
	}
	return list
}

// TestStudyCommands runs the commands on the pages of the studies, without --full. Below the full tier, it only checks that
// each page has commands, and that its make targets exist.
func TestStudyCommands(t *testing.T) {
	var pages []string
	for _, scenario := range glob(t, "../../experiments/studies/*/*/scenario.yaml") {
		// The scenarios for hunts have no page.
		pages = append(pages, glob(t, filepath.Join(filepath.Dir(scenario), "README.md"))...)
	}
	require.NotEmpty(t, pages)
	for _, page := range pages {
		study := filepath.Base(filepath.Dir(page))
		t.Run(study, func(t *testing.T) {
			_, blocks := readme(t, page[len("../../"):])
			commands := find(t, blocks, "sh", 0).text
			for line := range strings.Lines(commands) {
				if strings.HasPrefix(line, "make ") {
					runLine(t, "", "", line)
					continue
				}
				if !tier.IsFull() {
					continue
				}
				line, _, _ = strings.Cut(strings.TrimSpace(line), " > ")
				line = regexp.MustCompile(` --full| +# .*`).ReplaceAllStringFunc(line, func(cut string) string { return exitComment.FindString(cut) })
				t.Run(line, func(t *testing.T) { runLine(t, t.TempDir(), buildCommand(t), line) })
			}
		})
	}
}

// TestDocumentedPartition keeps the diagram of the page on scenarios equal to what its scenario draws.
func TestDocumentedPartition(t *testing.T) {
	long.Only(t, "builds the command")
	drawn := run(t, "../../docs/figures", buildCommand(t), "trace", "partition.yaml", "--seed", "10", "--format", "svg", "--from", "860ms", "--to", "1300ms")
	requireFile(t, "docs/figures/partition.svg", drawn)
}

// requireFile compares a generated file with its expected text, or writes it under -update.
func requireFile(t *testing.T, name, text string) {
	t.Helper()
	if *update {
		write(t, "../../"+name, text)
	}
	have, err := os.ReadFile("../../" + name)
	require.NoError(t, err)
	require.Equal(t, text, string(have), "%s is out of date: run make figures", name)
}

// TestREADMEQuestions runs the commands in the table of first questions, each of which must draw something.
func TestREADMEQuestions(t *testing.T) {
	long.Only(t, "builds the command, and runs whole studies")
	text, _ := readme(t, teachingTutorial)
	rows := regexp.MustCompile("(?m)\\? \\| `(lightcone .*)` \\|$").FindAllStringSubmatch(text, -1)
	require.Len(t, rows, 9)
	for _, row := range rows {
		dir := t.TempDir()
		runLine(t, dir, buildCommand(t), row[1])
		require.NotEmpty(t, glob(t, filepath.Join(dir, "out", "*", "*.svg")), row[1])
	}
}

// TestREADMEModule runs the test from the page on installing in a separate module, which imports lightcone as the page
// describes.
func TestREADMEModule(t *testing.T) {
	long.Only(t, "builds two modules")
	text, blocks := readme(t, install)
	for _, way := range []string{"go mod edit -require lightcone@v0.0.0 -replace lightcone=../lightcone", "go work init . ../lightcone"} {
		require.Contains(t, text, "`"+way+"`")
		dir := t.TempDir()
		write(t, filepath.Join(dir, "go.mod"), "module example.org/mine\n\ngo 1.26.0\n")
		write(t, filepath.Join(dir, "mine_test.go"), find(t, blocks, "go", 0).text)
		line := strings.Fields(strings.Replace(way, "../lightcone", absolute(t, repository), 1))
		run(t, dir, line[0], line[1:]...)
		require.Contains(t, run(t, dir, "go", "test", "-count=1", "-v", "."), "--- PASS: Test")
	}
}

func find(t *testing.T, blocks []block, language string, n int) block {
	t.Helper()
	for _, b := range blocks {
		if b.language == language {
			if n == 0 {
				return b
			}
			n--
		}
	}
	require.FailNow(t, "the page has too few blocks", language)
	return block{}
}

func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	return runWith(t, 0, dir, name, args...)
}

// runWith runs a command that is expected to exit with the given code.
func runWith(t *testing.T, code int, dir, name string, args ...string) string {
	t.Helper()
	require.NoError(t, sources())
	c := exec.Command(name, args...)
	c.Dir = dir
	c.Env = append(os.Environ(), "NO_COLOR=1", "GOFLAGS=-buildvcs=false "+os.Getenv("GOFLAGS"), "GOPROXY=off")
	out, err := c.CombinedOutput()
	require.NotNil(t, c.ProcessState, "%v", err)
	require.Equal(t, code, c.ProcessState.ExitCode(), "%s %v in %s:\n%s", name, args, dir, out)
	return stageProgress.ReplaceAllString(string(out), "")
}

func write(t *testing.T, name, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	abs, err := filepath.Abs(path)
	require.NoError(t, err)
	return abs
}

// TestExerciseDiagram keeps the diagram of the page on teaching equal to what the page's first scenario draws.
func TestExerciseDiagram(t *testing.T) {
	long.Only(t, "builds the command")
	page, err := os.ReadFile("../../docs/howto/write-exercises.md")
	require.NoError(t, err)
	_, rest, _ := strings.Cut(string(page), "```yaml\n")
	source, _, _ := strings.Cut(rest, "```")
	dir := t.TempDir()
	write(t, filepath.Join(dir, "question.yaml"), source)
	requireFile(t, "docs/figures/exercise.svg", run(t, dir, buildCommand(t), "trace", "question.yaml", "--format", "svg"))
}
