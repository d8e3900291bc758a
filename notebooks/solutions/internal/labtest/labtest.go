// Package labtest tests a Go lab as a student uses it: it runs go test in a copy of the lab's module.
package labtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/notebooks/checks/judge"
)

// Handout returns a file of the folder that students get. Tests run in the folder of the lab's solution.
func Handout(t *testing.T, lab judge.Lab, name string) string {
	t.Helper()
	return Read(t, filepath.Join("../..", lab.Name, name))
}

// Read returns the text of a file.
func Read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(data)
}

// Edit applies replacements, given as pairs of old and new text. Each old text must occur exactly once.
func Edit(t *testing.T, text string, pairs ...string) string {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		require.Equal(t, 1, strings.Count(text, pairs[i]), "occurrences of %q", pairs[i])
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	return text
}

// Group returns the text that a pattern's capture group matches.
func Group(t *testing.T, pattern, text string) string {
	t.Helper()
	require.Regexp(t, pattern, text)
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}

// CheckStages checks that the handout's tests are the lab's stages, and that its README lists each with its points.
func CheckStages(t *testing.T, lab judge.Lab) {
	t.Helper()
	want, got := []string{"TestMain"}, []string{}
	for _, s := range lab.Stages {
		want = append(want, s.Test)
		require.Regexp(t, fmt.Sprintf(`go test -run %s +# %d points`, strings.TrimPrefix(s.Test, "Test"), s.Points), Handout(t, lab, "README.md"))
	}
	for _, m := range regexp.MustCompile(`func (Test\w+)`).FindAllStringSubmatch(Handout(t, lab, lab.Name+"_test.go"), -1) {
		got = append(got, m[1])
	}
	require.Equal(t, want, got)
	require.Equal(t, 100, lab.Points())
	require.Less(t, len(Handout(t, lab, "README.md")), 6000)
}

// Module is a copy of the module that a student gets.
type Module struct {
	lab judge.Lab
	dir string
}

// Copy copies a lab's module. It skips the test in the quick tier.
func Copy(t *testing.T, lab judge.Lab) Module {
	t.Helper()
	long.Only(t, "builds the lab's module")
	m := Module{lab, t.TempDir()}
	require.NoError(t, os.CopyFS(m.dir, os.DirFS(filepath.Join("../..", lab.Name))))
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	m.Shell(t, 0, "go mod edit -replace 'lightcone="+root+"'")
	return m
}

// Write replaces a file of the module.
func (m Module) Write(t *testing.T, name, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(m.dir, name), []byte(text), 0o644))
}

// Shell runs a command line that is expected to exit with the given code.
func (m Module) Shell(t *testing.T, code int, line string) string {
	t.Helper()
	c := exec.Command("sh", "-c", line)
	// Vet, debug information and frequent garbage collection would take most of the time.
	c.Dir, c.Env = m.dir, append(os.Environ(), "GOFLAGS=-vet=off -ldflags=-s", "GOGC=400", "GOWORK=off", "GOPROXY=off", "TMPDIR="+t.TempDir())
	out, err := c.CombinedOutput()
	require.Equal(t, code, c.ProcessState.ExitCode(), "%s: %v\n%s", line, err, out)
	return string(out)
}

// Loses checks that an answer violates a property in a test, and earns none of that test's points. It returns the output.
func (m Module) Loses(t *testing.T, answer, test, property string) string {
	t.Helper()
	m.Write(t, m.lab.File, answer)
	out := m.Shell(t, 1, "go test -run "+test)
	t.Log(out)
	require.Contains(t, out, `"`+property+`" violated: `)
	require.Regexp(t, `(?m)^`+test+` +0/\d+ +failed`, out)
	return out
}

// Scores checks the total that an answer earns in go test with the given flags, and returns the output.
func (m Module) Scores(t *testing.T, answer string, points int, flags ...string) string {
	t.Helper()
	m.Write(t, m.lab.File, answer)
	code := 1
	if points == m.lab.Points() {
		code = 0
	}
	out := m.Shell(t, code, "go test "+strings.Join(flags, " "))
	require.Contains(t, out, fmt.Sprintf("\nTotal: %d of %d points\n", points, m.lab.Points()))
	return out
}

// FollowPage checks that the solution passes every command in the README.
func (m Module) FollowPage(t *testing.T, solution string) {
	t.Helper()
	m.Write(t, m.lab.File, solution)
	lines := regexp.MustCompile(`(?m)^go .*`).FindAllString(Handout(t, m.lab, "README.md"), -1)
	require.NotEmpty(t, lines)
	for _, line := range lines {
		require.Contains(t, m.Shell(t, 0, line), " passed ")
	}
}

// ShowsFailure checks that the failure in the README is part of the output of the current answer, that its diagram
// exists, and that its replay command fails in the same way.
func (m Module) ShowsFailure(t *testing.T, out string) {
	t.Helper()
	shown := Group(t, "(?s)```text\n(.*?)```", Handout(t, m.lab, "README.md"))
	for line := range strings.Lines(shown) {
		if line != "...\n" { // which stands for omitted lines
			require.Contains(t, out, strings.TrimSpace(line))
		}
	}
	require.FileExists(t, Group(t, "diagram: (.*)", out))
	replayed := strings.Fields(m.Shell(t, 1, Group(t, "replay: (.*)", shown))) // a replay breaks its lines elsewhere
	require.Contains(t, strings.Join(replayed, " "), Group(t, "(.* violated: .*)", shown))
}
