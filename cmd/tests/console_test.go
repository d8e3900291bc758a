package tests

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

const (
	contributing     = "CONTRIBUTING.md"
	teachingTutorial = "docs/howto/prepare-a-lecture.md"
	coursePage       = "docs/howto/run-a-course.md"
	maelstromPage    = "docs/howto/run-maelstrom-nodes.md"
	libraryPage      = "docs/howto/test-a-library.md"
	etcdReport       = "protocols/etcdraft/divergence/README.md"
)

// consoleUse names the test that runs a console block, or gives the reason why no test can.
type consoleUse struct{ test, reason string }

// consoleBlocks accounts for the console blocks of each page, in order.
var consoleBlocks = map[string][]consoleUse{
	install: {
		{test: "TestInstallationFromAnArchive"},
		{test: "TestInstallationFromAGitURL"},
	},
	contributing:                     {{test: "TestInstallationByVersion"}, {test: "TestInstallationByVersion"}},
	teachingTutorial:                 {{test: "TestInstallationFromAnArchive"}},
	etcdReport:                       {{test: "TestEtcdReproduction"}},
	"docs/howto/find-flaky-tests.md": {{test: "TestTestingTutorial"}, {reason: "it needs a student's solution"}, {reason: "it needs Docker, and downloads an image"}},
	livePage:                         {{test: "TestLivePage"}},
	maelstromPage:                    {{test: "TestMaelstromPage"}},
	libraryPage:                      {{test: "TestLibraryPage"}, {test: "TestLibraryPage"}},
	coursePage: {
		{test: "TestGradingCommandForAClass"},
		{test: "TestGradingCommandForAClass"},
		{test: "TestGradingCommandForAClass"},
		{reason: "it needs Docker, and downloads an image"},
	},
	"notebooks/README.md": {
		{reason: "apt-get changes the system and needs root, and Jupyter's server is interactive; make notebooks executes the notebooks"},
		{test: "TestGradingCommand"},
	},
	"docs/howto/write-a-lab.md": {{reason: "it needs Python with pandas; notebooks/test_own_labs.py follows it in make notebooks"}},
}

// TestConsoleBlocksAreAccountedFor fails if a page has a console block that no test runs, unless a reason is listed.
func TestConsoleBlocksAreAccountedFor(t *testing.T) {
	var tests strings.Builder
	for _, name := range glob(t, "*_test.go") {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		tests.Write(text)
	}
	pages := slices.Collect(maps.Keys(consoleBlocks))
	for _, name := range glob(t, "../../*.md", "../../*/*.md", "../../docs/*/*.md", "../../*/*/README.md") {
		pages = append(pages, filepath.ToSlash(name)[len("../../"):])
	}
	for _, page := range pages {
		require.Len(t, consoleBlocks[page], len(consoleTexts(t, page)), "%s: want one entry in consoleBlocks for each console block", page)
		for _, use := range consoleBlocks[page] {
			require.True(t, use.reason != "" || strings.Contains(tests.String(), "\nfunc "+use.test+"("), "%s: there is no test %q", page, use.test)
		}
	}
}

func glob(t *testing.T, patterns ...string) (names []string) {
	for _, pattern := range patterns {
		found, err := filepath.Glob(pattern)
		require.NoError(t, err)
		names = append(names, found...)
	}
	return names
}

func consoleTexts(t *testing.T, page string) (texts []string) {
	_, blocks := readme(t, page)
	for _, b := range blocks {
		if b.language == "console" {
			texts = append(texts, b.text)
		}
	}
	return texts
}

// documented returns the text of a page's nth console block, which consoleBlocks must assign to the calling test.
func documented(t *testing.T, page string, n int) string {
	t.Helper()
	require.Equal(t, consoleBlocks[page][n].test, t.Name())
	return consoleTexts(t, page)[n]
}

// TestEtcdReproduction follows the bug report. Modules come from the download cache if they are there. go mod tidy also
// needs those that etcd's own tests import, which no build of lightcone downloads.
func TestEtcdReproduction(t *testing.T) {
	tier.OnlyFull(t, "builds a module")
	dir := t.TempDir()
	source, err := os.ReadFile("../../protocols/etcdraft/divergence/divergence_test.go")
	require.NoError(t, err)
	write(t, filepath.Join(dir, "divergence_test.go"), string(source))
	proxies := downloadCache(t) + "," + strings.TrimSpace(sh(t, dir, "go env GOPROXY"))
	out := sh(t, dir, documented(t, etcdReport, 0), "GOPROXY="+proxies, "GOSUMDB=off")
	_, blocks := readme(t, etcdReport)
	for line := range strings.Lines(find(t, blocks, "text", 0).text) {
		require.Contains(t, out, line)
	}
}

// TestGradingCommand grades a notebook whose exercises are unsolved.
func TestGradingCommand(t *testing.T) {
	tier.OnlyFull(t, "builds a module")
	const python = "/usr/bin/python3" // this interpreter has Debian's packages; make notebooks uses it too
	if exec.Command(python, "-c", "import matplotlib, pandas").Run() != nil {
		t.Skip("needs python3 with matplotlib and pandas")
	}
	args := words(strings.Replace(documented(t, "notebooks/README.md", 1), "handed-in.ipynb", "notebooks/01-the-missing-reply.ipynb", 1))
	t.Setenv("LIGHTCONE", buildCommand(t))
	t.Setenv("PYTHONDONTWRITEBYTECODE", "1")
	var graded struct{ Points, Of int }
	require.NoError(t, json.Unmarshal([]byte(runWith(t, 1, repository, python, args[1:]...)), &graded))
	require.Zero(t, graded.Points)
	require.Positive(t, graded.Of)
}
