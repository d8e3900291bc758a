package lockstep

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host"
	"lightcone/internal/testkit/long"
)

func writeScript(t *testing.T, name, text string) string {
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o755))
	return path
}

func needs(t *testing.T, interpreter string) {
	long.Only(t, "starts an interpreter")
	if _, err := exec.LookPath(interpreter); err != nil {
		t.Skip(err)
	}
}

// transcript gives a node the lines a and b after 1 s and c after 2 s, and stops at 10 s or when the node has nothing to
// do. It returns the output as "line@seconds" words, and then any failure with the node's standard error.
func transcript(t *testing.T, p Program, seed uint64) string {
	n, err := p.Start(Options{Seed: seed, Dir: t.TempDir(), Timeout: time.Minute})
	require.NoError(t, err)
	defer n.Close()
	input := map[time.Duration][][]byte{time.Second: {[]byte("a"), []byte("b")}, 2 * time.Second: {[]byte("c")}}
	var words []string
	for now := time.Duration(0); now < 10*time.Second; {
		out, err := n.Step(Input{Now: now, Wall: goEpoch + int64(now), Lines: input[now]})
		for _, line := range out.Lines {
			words = append(words, fmt.Sprintf("%s@%.1f", line, now.Seconds()))
		}
		if err != nil {
			return strings.TrimSpace(strings.Join(append(words, err.(*host.Failure).Symptom, string(n.Close())), " "))
		}
		next := now.Truncate(time.Second) + time.Second
		if out.Next != NoTimer {
			next = min(next, now+out.Next)
		}
		now = next
	}
	return strings.Join(words, " ")
}

// echoed is the transcript of a node that repeats its input.
const echoed = "a@1.0 b@1.0 c@2.0"

// snippet is a program with a regular expression for its transcript.
type snippet struct{ name, source, want string }

// testSnippets runs each snippet after a prelude. It opens one file and rewrites it, since opening takes longer than a run.
func testSnippets(t *testing.T, file, prelude string, snippets []snippet) {
	path := writeScript(t, file, prelude)
	p, why, err := Open(path, nil, Auto)
	require.NoError(t, err)
	require.Empty(t, why)
	for i, s := range snippets {
		t.Run(s.name, func(t *testing.T) {
			require.NoError(t, os.WriteFile(path, []byte(prelude+s.source), 0o755))
			require.Regexp(t, "(?s)^"+s.want+"$", transcript(t, p, uint64(i)))
		})
	}
}

// testSeeded checks that the seed determines each line of a script's output, and that another seed changes each.
func testSeeded(t *testing.T, file, source string, lines int) {
	p, _, err := Open(writeScript(t, file, source), nil, Auto)
	require.NoError(t, err)
	first := transcript(t, p, 1)
	require.Len(t, strings.Fields(first), lines, first)
	require.Equal(t, first, transcript(t, p, 1))
	for word := range strings.FieldsSeq(transcript(t, p, 2)) {
		require.NotContains(t, strings.Fields(first), word)
	}
}

func TestWrapperDetection(t *testing.T) {
	for text, want := range map[string]Runtime{
		`python3 x.py "$@"`: Python,
		`exec "$(dirname "$0")/.venv/bin/python" -u -m node 2>>log`:   Python,
		"cd \"$(dirname \"$0\")\" && A=b uv run python x.py\n# end\n": Python,
		"node build.js\nexec node \\\n  x.js\n\n":                     JavaScript,
		"python3 build.py\n./node":                                    RealTime,
		"python3 x.py | tee log":                                      RealTime,
		"tee log |\n  python3 x.py":                                   RealTime,
		"python3 x.py &":                                              RealTime,
		"python3 build.py\njava -jar node.jar":                        RealTime,
		"# python3 x.py":                                              RealTime,
		"exec target/release/node \"$@\"":                             RealTime,
		"exec ./node --verbose":                                       RealTime,
	} {
		require.Equal(t, want, detect(writeScript(t, "run", "#!/bin/sh\n"+text)), text)
	}
}

func TestWrappersRunInLockstep(t *testing.T) {
	for _, c := range []struct{ interpreter, file, source string }{
		{"python3", "x.py", "import sys, time\ntime.sleep(3)\nprint(sys.argv[1], flush=True)\ninput()"},
		{"node", "x.js", "setTimeout(console.log, 3000, process.argv[2])"},
	} {
		t.Run(c.interpreter, func(t *testing.T) {
			needs(t, "bash")
			needs(t, c.interpreter)
			wrapper := filepath.Join(filepath.Dir(writeScript(t, c.file, c.source)), "run")
			text := "#!/usr/bin/env bash\nexport PYTHONPATH=src\ncd \"$(dirname \"${BASH_SOURCE[0]}\")\"\n" + c.interpreter + " " + c.file + ` "$@"`
			require.NoError(t, os.WriteFile(wrapper, []byte(text), 0o755))
			p, _, err := Open(wrapper, []string{"two words"}, Auto)
			require.NoError(t, err)
			require.Equal(t, "two words@3.0 exited with status 0", transcript(t, p, 1))
		})
	}
}

func TestInterpreterErrors(t *testing.T) {
	old := writeScript(t, "python", "#!/bin/sh\necho 2 7 /bin/python")
	broken := writeScript(t, "node", "#!/bin/sh\necho no such version >&2; exit 1")
	recent := writeScript(t, "python", "#!/bin/sh\necho 3 12 /bin/python")
	t.Setenv("PATH", "")
	for _, c := range []struct{ file, text, want string }{
		{"x.py", "", "needs python3, which was not found; install Python"},
		{"x.mjs", "#!/usr/bin/env -S node --no-warnings", "needs node, which was not found; install Node"},
		{"x.py", "#!" + old, "It runs on Python 2.7, but lockstep needs 3.9 or later."},
		{"x.py", "#!" + recent + " -uI", "with -E, -I or -S"},
		{"x.js", "#!" + broken, "which does not run: exit status 1\nno such version"},
		{"x.js", "#!/usr/bin/env bun", "names bun, but lockstep needs node"},
	} {
		_, why, err := Open(writeScript(t, c.file, c.text), nil, Auto)
		require.Contains(t, fmt.Sprint(why, err), c.want)
	}
}
