package election

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var modules = flag.Bool("modules", false, "hand in answers in copies of the lab's module")

const lab = "../../election"

// wrong lists answers that differ from the solution in one place, each with the test and the property that catch it.
var wrong = []struct{ name, right, wrong, test, property string }{
	{"timeouts are all alike", "env.Rand().Duration(patience, 2*patience)", "patience", "TestCalm", "one leader in the end"},
	{"one heartbeat", "p.alarm(env, beat)", "env.Cancel(p.timer)", "TestCalm", "the leader stays"},
	{"a vote for all who ask", " && (p.VotedFor == sim.Nobody || p.VotedFor == from)", "", "TestPartitions", "one vote per term"},
	{"two of five are enough", "> env.Nodes()/2", ">= env.Nodes()/2", "TestPartitions", "a leader has a majority"},
	{"a vote counts twice", "p.votes[from] = true", "p.votes[sim.NodeID(-len(p.votes))] = true", "TestPartitions", "a leader has a majority"},
	{"old votes count", " || m.Term != p.Term", "", "TestCrashes", "a leader has a majority"},
	{"a leader does not step down", "sim.Nobody})\n\t\tp.role = follower", "sim.Nobody})", "TestPartitions", "a leader has a majority"},
	{"nothing is persisted", `env.Persist("ballot", b)`, "", "TestCrashes", "terms never go back"},
	{"the vote is not persisted", "p.mark(env, ballot{p.Term, from})", "p.VotedFor = from", "TestCrashes", "one vote per term"},
}

func TestTheSkeletonIsTheSolutionWithHoles(t *testing.T) {
	given := regexp.QuoteMeta(read(t, lab, "election.go"))
	filled := regexp.MustCompile(`\t// HOLE \d\n`).ReplaceAllLiteralString(given, `(\t.*\n)+`)
	require.NotEqual(t, given, filled)
	require.Regexp(t, "^"+filled+"$", read(t, ".", "election.go"))
	require.Equal(t, read(t, lab, "election_test.go"), read(t, ".", "election_test.go"))
	for _, w := range wrong {
		require.Equal(t, 1, strings.Count(read(t, ".", "election.go"), w.right), w.name)
	}
}

func TestWrongAnswers(t *testing.T) {
	dir := copyLab(t)
	for _, w := range wrong {
		t.Run(w.name, func(t *testing.T) {
			write(t, dir, strings.Replace(read(t, ".", "election.go"), w.right, w.wrong, 1))
			out := shell(t, dir, 1, "go test -run "+w.test)
			t.Log(out)
			require.Contains(t, out, `"`+w.property+`" violated: `)
		})
	}
}

// The skeleton fails every test, the solution passes every command on the page, and the failure shown on the page is
// real.
func TestThePage(t *testing.T) {
	dir, page, solution := copyLab(t), read(t, lab, "README.md"), read(t, ".", "election.go")
	require.Equal(t, 3, strings.Count(shell(t, dir, 1, "go test"), "20 of 20 seeds failed"))

	write(t, dir, solution)
	lines := regexp.MustCompile(`(?m)^go .*`).FindAllString(page, -1)
	require.NotEmpty(t, lines)
	for _, line := range lines {
		shell(t, dir, 0, line)
	}

	w := wrong[len(wrong)-1]
	write(t, dir, strings.Replace(solution, w.right, w.wrong, 1))
	out := shell(t, dir, 1, "go test")
	for line := range strings.Lines(group(t, "(?s)```text\n(.*?)```", page)) {
		require.Contains(t, out, strings.TrimSpace(line))
	}
	require.FileExists(t, group(t, "diagram: (.*)", out))
	require.Contains(t, shell(t, dir, 1, group(t, "replay: (.*)", out)), w.property)
}

// copyLab copies the module that a student gets.
func copyLab(t *testing.T) (dir string) {
	t.Helper()
	if !*modules {
		t.Skip("a longer check: -modules")
	}
	dir = t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(lab)))
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	shell(t, dir, 0, "go mod edit -replace 'lightcone="+root+"'")
	return dir
}

// shell runs a command line that is expected to exit with the given code.
func shell(t *testing.T, dir string, code int, line string) string {
	t.Helper()
	c := exec.Command("sh", "-c", line)
	c.Dir, c.Env = dir, append(os.Environ(), "GOFLAGS=", "GOWORK=off", "GOPROXY=off", "TMPDIR="+t.TempDir())
	out, err := c.CombinedOutput()
	require.Equal(t, code, c.ProcessState.ExitCode(), "%s: %v\n%s", line, err, out)
	return string(out)
}

// group returns the text that a pattern's capture group matches.
func group(t *testing.T, pattern, text string) string {
	t.Helper()
	require.Regexp(t, pattern, text)
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}

func read(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	return string(data)
}

func write(t *testing.T, dir, answer string) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "election.go"), []byte(answer), 0o644))
}
