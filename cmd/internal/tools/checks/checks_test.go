//go:build unix

package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func write(t *testing.T, name, text string) {
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
}

func inProject(t *testing.T, table string) {
	t.Chdir(t.TempDir())
	write(t, tableFile, table)
}

func checks(args ...string) (string, error) {
	var out strings.Builder
	err := run(args, &out)
	return out.String(), err
}

// ran returns the words that the steps have written since the last call.
func ran() string {
	data, _ := os.ReadFile("out/ran")
	os.Remove("out/ran")
	return strings.Join(strings.Fields(string(data)), " ")
}

func TestTheTableIsValid(t *testing.T) {
	_, err := readTable("../../../../" + tableFile)
	require.NoError(t, err)
}

func TestTheProtectedPagesExist(t *testing.T) {
	table, err := readTable("../../../../" + tableFile)
	require.NoError(t, err)
	for _, c := range table.Checks {
		if c.Protects == "" || c.Protects == ownCode {
			continue
		}
		page, anchor, hasAnchor := strings.Cut(c.Protects, "#")
		text, err := os.ReadFile("../../../../" + page)
		require.NoError(t, err, c.Name)
		if hasAnchor {
			heading := "# " + strings.ReplaceAll(anchor, "-", " ") + "\n"
			require.True(t, strings.Contains(strings.ToLower(string(text)), heading), "%s: %s lacks that heading", c.Name, c.Protects)
		}
	}
}

func TestAllMistakesInATableAreReported(t *testing.T) {
	inProject(t, `checks: [{name: a, level: soak, needs: [x], steps: [{tier: huge, run: "("}]}, {name: a, level: daily}]`)
	_, err := checks("a")
	for _, text := range []string{"name of its own", "add minutes", "add protects", `needs "x"`, "either sh or test", `"huge"`, "missing closing )", `"daily"`, "add a step"} {
		require.ErrorContains(t, err, text)
	}
}

func TestACheckCannotPassWithoutRunning(t *testing.T) {
	inProject(t, `
programs: {absent-program: {debian: its-package}}
checks:
  - {name: needy, needs: [absent-program], steps: [{sh: "true"}]}
  - {name: silent, steps: [{sh: echo Ran 0 tests, prints: "^Ran [1-9]"}]}
  - {name: piped, steps: [{sh: "false | cat"}, {sh: "true"}]}`)
	for name, says := range map[string]string{"needy": "install its-package", "silent": "silent failed", "piped": "piped failed", "typo": "no check"} {
		_, err := checks(name)
		require.ErrorContains(t, err, says)
	}
}

func TestReleaseResumesOnlyOnTheSameSource(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	inProject(t, `
checks:
  - {name: a, level: quick, steps: [{sh: "echo a >>out/ran"}]}
  - {name: b, level: release, steps: [{sh: "echo b >>out/ran; test -e out/mended"}]}
  - {name: c, level: soak, protects: code, minutes: 1, steps: [{sh: "echo c >>out/ran"}]}`)
	write(t, ".gitignore", "out")
	commit := func() {
		const script = "git init -q && git add . && git -c user.name=a -c user.email=a@example.org -c commit.gpgsign=false commit -qm a"
		require.NoError(t, exec.Command("sh", "-c", script).Run())
	}
	passesAfter := func(want string, flags ...string) {
		t.Helper()
		out, err := checks(append(flags, "-release")...)
		require.NoError(t, err)
		require.Contains(t, out, "Ready for a release: 2 checks")
		require.Equal(t, want, ran())
	}
	commit()
	_, err := checks("-release")
	require.ErrorContains(t, err, "not ready for a release: b failed")
	require.Equal(t, "a b", ran())
	write(t, "out/mended", "")
	passesAfter("b")
	passesAfter("")

	write(t, "fix", "")
	commit()
	passesAfter("", "-since=HEAD~")
	passesAfter("a b")
	write(t, "fix", "edited")
	passesAfter("a b")
	write(t, "new", "")
	passesAfter("a b")
}

func TestSoakTakesTheStalestCheckThatFits(t *testing.T) {
	inProject(t, `
checks:
  - {name: huge, level: soak, protects: code, minutes: 100, steps: [{sh: "echo huge >>out/ran"}]}
  - {name: a, level: soak, protects: code, minutes: 1, steps: [{sh: "echo a$LIGHTCONE_RANGE >>out/ran"}]}
  - {name: b, level: soak, protects: code, minutes: 1, seeded: true, steps: [{sh: "echo b$LIGHTCONE_RANGE >>out/ran"}]}`)
	table, err := readTable(tableFile)
	require.NoError(t, err)
	day := 0
	soak := func(budget time.Duration, out io.Writer) error {
		day++
		minutePerCheck := func() time.Time {
			data, _ := os.ReadFile("out/ran")
			return time.Date(2000, 1, day, 0, strings.Count(string(data), "\n"), 0, 0, time.UTC)
		}
		history, err := readHistory()
		require.NoError(t, err)
		return (&runner{table: table, history: history, out: out, jobs: 1, now: minutePerCheck}).soak(budget)
	}
	require.ErrorContains(t, soak(time.Second, io.Discard), "no check fits")
	require.NoError(t, soak(time.Minute, io.Discard))
	require.Equal(t, "a", ran())

	var out strings.Builder
	require.NoError(t, soak(4*time.Minute, &out))
	order := ran()
	require.Regexp(t, `^b\d+ a b\d+ b\d+$`, order)
	require.Contains(t, out.String(), "make b RANGE="+strings.Fields(order)[0][1:])
	require.Contains(t, out.String(), "No time was left for: huge.")
}

const mixedTests = `package p

import "testing"

func TestPasses(t *testing.T) { t.Run("part", func(t *testing.T) { t.Log("noise") }) }
func TestFails(t *testing.T)  { t.Parallel(); t.Error("the reason") }
func TestSkips(t *testing.T)  { t.Skip("noise") }
func TestHuge(t *testing.T)   { t.Skip("noise: runs with LIGHTCONE_LONG=full") }
func TestLost(t *testing.T)   { t.Skip("noise: runs with LIGHTCONE_LONG=full") }
func TestDies(t *testing.T)   { go panic("the panic"); select {} }
`

func TestMakeTestSaysWhatItRan(t *testing.T) {
	long.Only(t, "runs the go command")
	inProject(t, `
checks:
  - {name: cached, cached: true, steps: [{test: ./p, run: Passes$/^part}]}
  - {name: full, steps: [{test: ./p, run: Huge, tier: full}]}
  - {name: fails, steps: [{test: ./p, flags: -skip Dies}]}
  - {name: dies, steps: [{test: ./p, run: Dies}]}
  - {name: skips, steps: [{test: ./p, run: Skips}]}
  - {name: renamed, steps: [{test: ./p, run: Passes Gone}]}
  - {name: subtest, steps: [{test: ./p, run: Passes/gone}]}
  - {name: lost, steps: [{test: ./p, flags: "-skip 'Dies|Fails'"}]}
  - {name: broken, steps: [{test: ./broken}]}`)
	write(t, "go.mod", "module mixed\n\ngo 1.26\n")
	write(t, "p/p_test.go", mixedTests)
	write(t, "broken/b_test.go", "package b\n\nvar a = typo")
	for name, says := range map[string]string{
		"fails":   `(?s)the reason\n--- FAIL: TestFails.*\n1 passed, 1 failed, 3 skipped\n`,
		"dies":    "panic: the panic",
		"skips":   "no test has run",
		"renamed": "no test that matches Gone",
		"subtest": "no test that matches Passes/gone",
		"lost":    "skipped\nno check runs TestLost",
		"broken":  "undefined: typo",
	} {
		out, err := checks(name)
		require.Error(t, err, out)
		require.Regexp(t, says, out)
		require.NotContains(t, out, "noise")
	}
	out, err := checks("cached", "cached")
	require.NoError(t, err, out)
	require.Contains(t, out, "(cached)\n1 passed, 0 failed")
}
