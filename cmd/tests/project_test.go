//go:build linux

package tests

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// project is a user's Go module, copied from a folder of testdata/realcode.
type project struct {
	t      *testing.T
	source string
	dir    string
	env    []string
	edits  int
}

func newProject(t *testing.T, name string) *project {
	long.Only(t, "builds programs with the patch")
	require.NoError(t, sources())
	p := &project{t: t, source: filepath.Join("testdata", "realcode", name), dir: t.TempDir()}
	p.env = []string{"PATH=" + filepath.Dir(buildCommand(t)) + ":" + os.Getenv("PATH"), "TMPDIR=" + t.TempDir()}
	p.apply(".")
	p.makeModule(".")
	return p
}

// makeModule makes a folder the root of a module that can import lightcone.
func (p *project) makeModule(dir string) {
	module := strings.TrimSuffix(modulePrefix, "/")
	own, err := os.ReadFile("../../go.mod")
	require.NoError(p.t, err)
	sums, err := os.ReadFile("../../go.sum")
	require.NoError(p.t, err)
	manifest := strings.Replace(string(own), "module "+module, "module example.com/store", 1)
	manifest += fmt.Sprintf("require %s v0.0.0\nreplace %[1]s => %q\n", module, absolute(p.t, repository))
	p.write(filepath.Join(dir, "go.mod"), manifest)
	p.write(filepath.Join(dir, "go.sum"), string(sums))
}

// apply copies a folder of the project's source, such as _broken, over its files.
func (p *project) apply(folder string) {
	files := os.DirFS(filepath.Join(p.source, folder))
	require.NoError(p.t, fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		p.write(strings.Replace(name, ".go.txt", ".go", 1), string(data))
		return err
	}))
}

// write writes a file and dates it back, since go test caches no result that depends on a new file.
func (p *project) write(name, text string) {
	path := filepath.Join(p.dir, name)
	require.NoError(p.t, os.MkdirAll(filepath.Dir(path), 0o755))
	write(p.t, path, text)
	p.edits++
	modified := time.Date(2020, time.January, 1, 0, 0, p.edits, 0, time.UTC)
	require.NoError(p.t, os.Chtimes(path, modified, modified))
}

func (p *project) read(name string) string {
	data, err := os.ReadFile(filepath.Join(p.dir, name))
	require.NoError(p.t, err)
	return string(data)
}

func (p *project) replace(name, old, replacement string) {
	require.Contains(p.t, p.read(name), old)
	p.write(name, strings.Replace(p.read(name), old, replacement, 1))
}

// run runs a line of the shell, checks its exit code, and returns its output.
func (p *project) run(code int, line string) string {
	p.t.Helper()
	return stageProgress.ReplaceAllString(p.runWithProgress(code, line), "")
}

// runWithProgress is like run, but keeps the lines of progress, which announce the first failures.
func (p *project) runWithProgress(code int, line string) string {
	p.t.Helper()
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir = p.dir
	cmd.Env = append(cmd.Environ(), p.env...)
	out, _ := cmd.CombinedOutput()
	require.Equal(p.t, code, cmd.ProcessState.ExitCode(), "%s\n%s", line, out)
	return string(out)
}

// group returns what the first group of a pattern matches.
func group(t *testing.T, pattern, text string) string {
	t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(text)
	require.NotNil(t, m, "no match for %s in\n%s", pattern, text)
	return m[1]
}
