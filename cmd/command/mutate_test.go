package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type audit struct {
	Failure, Replay string
	Total           int
	Findings        []struct {
		Text, Missing string
		Mutants       []int
	}
	Mutants []struct {
		File, Change, Verdict string
		Line                  int
		CaughtBy              string `json:"caught_by"`
	}
}

// inMutateModule enters a new module that has the packages of testdata/mutate.
func inMutateModule(t *testing.T) {
	longer(t)
	dir := newModule(t)
	require.NoError(t, os.CopyFS(filepath.Join(dir, "samples"), os.DirFS("testdata/mutate")))
	t.Chdir(dir)
	t.Setenv("TMPDIR", t.TempDir())
}

func mutated(t *testing.T, wantCode int, args ...string) (a audit, text string) {
	t.Helper()
	code, out, errs := lightcone(t, append([]string{"mutate", "--json"}, args...)...)
	require.Equal(t, wantCode, code, out+errs)
	require.NoError(t, json.Unmarshal([]byte(out), &a))
	return a, out
}

// byHand returns a line with a change made in its text.
func byHand(line, change string) string {
	if code, ok := strings.CutPrefix(change, "skip "); ok {
		return strings.Replace(line, code, "if false { "+code+" }", 1)
	}
	if code, ok := strings.CutPrefix(change, "assume true: "); ok {
		return strings.Replace(line, code, "(true || "+code+")", 1)
	}
	if code, ok := strings.CutPrefix(change, "assume false: "); ok {
		return strings.Replace(line, code, "(false && ("+code+"))", 1)
	}
	operator, code, _ := strings.Cut(strings.TrimPrefix(change, "use "), " in ")
	return strings.Replace(line, code, regexp.MustCompile(` [<>]=? `).ReplaceAllString(code, " "+operator+" "), 1)
}

func TestMutateFindsTheHolesOfAWeakTest(t *testing.T) {
	inMutateModule(t)
	source, err := os.ReadFile("samples/lock/lock.go")
	require.NoError(t, err)
	a, text := mutated(t, exitPass, "./samples/lock")
	require.LessOrEqual(t, len(a.Findings), 5)
	var found []string
	for _, f := range a.Findings {
		for _, i := range f.Mutants {
			found = append(found, a.Mutants[i].Change)
		}
	}
	require.Subset(t, found, []string{
		"skip l.State.Token++", "skip env.Send(c.Client, Granted{l.State.Token})", "skip l.Propose(env, m)", "skip l.State.Held = false",
		"assume false: l.State.Held", "skip l.State.Held = true", "assume true: c.Token >= l.State.Token",
	})
	require.Contains(t, text, "a client gets Granted{Token:0} instead of Granted{Token:1}")
	require.NotContains(t, text, "aIsUp", "a property is no handler")
	unchanged, err := os.ReadFile("samples/lock/lock.go")
	require.NoError(t, err)
	require.Equal(t, source, unchanged)
}

func TestMutateAgreesWithEditsByHand(t *testing.T) {
	inMutateModule(t)
	a, _ := mutated(t, exitPass, "./lock", "--mutants", "6")
	require.Len(t, a.Mutants, 6)
	require.Greater(t, a.Total, 6)
	for _, m := range a.Mutants {
		file := filepath.Join("lock", m.File)
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		lines := strings.Split(string(source), "\n")
		lines[m.Line-1] = byHand(lines[m.Line-1], m.Change)
		require.NoError(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o666))
		out, passes := shell(t, ".", "go test -vet=off -failfast ./lock")
		require.NotContains(t, out, "build failed")
		require.Equal(t, m.Verdict != "caught", passes, "%s\n%s", m.Change, out)
		require.NoError(t, os.WriteFile(file, source, 0o666))
	}
}

func TestMutateEndsLoopsAndFloods(t *testing.T) {
	inMutateModule(t)
	a, text := mutated(t, exitPass, "./samples/wild")
	caught := map[string]string{}
	for _, m := range a.Mutants {
		caught[m.Change] = m.CaughtBy
	}
	require.Equal(t, "endless loop", caught["skip left--"])
	require.Equal(t, "endless loop", caught["assume false: n == 0"])
	require.NotEmpty(t, caught["skip hops--"])
	require.Contains(t, text, "no run reaches them: wild_test.go:42")
	_, again := mutated(t, exitPass, "./samples/wild")
	require.Equal(t, text, again)
}

func TestMutateReportsABugOfTheOriginalFirst(t *testing.T) {
	inMutateModule(t)
	succeeds(t, ".", "go test ./samples/rare")
	a, _ := mutated(t, exitFailed, "./samples/rare")
	require.Contains(t, a.Failure, "the counter overflows")
	require.Contains(t, fails(t, ".", a.Replay), "the counter overflows")

	edit(t, "samples/rare/rare_test.go", "n.Seconds > limit", "n.Seconds > 0")
	a, _ = mutated(t, exitFailed, "./samples/rare")
	require.Contains(t, a.Failure, "the counter overflows")
	require.Empty(t, a.Mutants)
}

func TestMutateCountsKeptCasesAndSubtests(t *testing.T) {
	inMutateModule(t)
	const file = "samples/elsewhere/elsewhere_test.go"
	edit(t, file, "Paid++", "Paid--")
	fails(t, ".", "go test ./samples/elsewhere --sim.hunt=1m --sim.keep")
	edit(t, file, "Paid--", "Paid++")

	module, err := os.Getwd()
	require.NoError(t, err)
	if link := filepath.Join(t.TempDir(), "link"); os.Symlink(module, link) == nil {
		t.Chdir(link) // the overlay must match under this name too
	}
	a, _ := mutated(t, exitPass, "./samples/elsewhere")
	caught := map[string]string{}
	for _, m := range a.Mutants {
		caught[m.Change] = m.CaughtBy
	}
	require.Equal(t, "kept case", caught["skip n.Paid++"])
	require.Equal(t, "TestNode", caught["skip n.received++"])
}

func TestMutateRefusesOtherInput(t *testing.T) {
	refuses := func(want string, args ...string) {
		t.Helper()
		code, _, errs := lightcone(t, append([]string{"mutate"}, args...)...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
	}
	refuses("want at least 1", ".", "--mutants", "0")
	refuses("--run", ".", "--run", "(")
	refuses("is a file", "main.go")

	inMutateModule(t)
	refuses("not a single package", "./...")
	refuses("has no tests", ".")
	refuses(`matches "Bugs" calls simtest.Hunt`, "./lock", "--run", "Bugs")
}
