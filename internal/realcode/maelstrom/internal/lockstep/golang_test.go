package lockstep

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

const goEpoch = 1_700_000_000_000_000_000

var openProbe = sync.OnceValues(func() (Program, error) {
	p, _, err := Open("testdata/go/probe", nil, Auto)
	return p, err
})

func startProbe(t *testing.T, o Options) Node {
	long.Only(t, "builds a program")
	p, err := openProbe()
	require.NoError(t, err)
	require.Equal(t, Go, p.Runtime())
	o.Timeout = cmp.Or(o.Timeout, time.Minute) // the machine may be busy
	n, err := p.Start(o)
	require.NoError(t, err)
	t.Cleanup(func() { n.Close() })
	return n
}

// runGo gives a node one line, and steps it until it has no timer.
func runGo(n Node, line string) (lines []string, err error) {
	for in := (Input{Wall: goEpoch, Lines: [][]byte{[]byte(line)}}); ; {
		out, err := n.Step(in)
		for _, line := range out.Lines {
			lines = append(lines, string(line))
		}
		if err != nil || out.Next == NoTimer {
			return lines, err
		}
		in = Input{Now: in.Now + out.Next, Wall: in.Wall + int64(out.Next)}
	}
}

func probeGo(t *testing.T, seed uint64, command string) string {
	n := startProbe(t, Options{Seed: seed})
	defer n.Close()
	lines, err := runGo(n, command)
	require.NoError(t, err, "%s", n.Close())
	return strings.Join(lines, "\n")
}

func TestGoClocks(t *testing.T) {
	n := startProbe(t, Options{})
	_, err := n.Step(Input{Now: time.Second, Wall: goEpoch})
	require.NoError(t, err)
	out, err := n.Step(Input{Now: 4 * time.Second, Wall: goEpoch - 1e9, Lines: [][]byte{[]byte("clocks")}})
	require.NoError(t, err)
	require.Equal(t, Output{Lines: [][]byte{[]byte("1700000000000 3s 1699999999000")}, Next: NoTimer}, out)
	require.Equal(t, "tick 1s\nfunc 1.5s\ntick 2s\ndone 2.5s", probeGo(t, 1, "timers"))
}

func TestGoFindsItselfByItsSeededID(t *testing.T) {
	require.Equal(t, "<nil> <nil> <nil>", probeGo(t, 1, "own pid"))
}

func TestGoIsDeterministic(t *testing.T) {
	for _, command := range []string{"random", "mix"} {
		seen := map[string]bool{}
		for seed := range uint64(4) {
			want := probeGo(t, seed, command)
			for range tier.Size(10, 10, 100) - 1 {
				require.Equal(t, want, probeGo(t, seed, command))
			}
			for part := range strings.FieldsSeq(want) {
				require.False(t, command == "random" && seen[part], "two seeds gave %s", part)
				seen[part] = true
			}
		}
	}
}

func TestGoSeedsReachEverySchedule(t *testing.T) {
	orders := map[string]bool{}
	for seed := uint64(0); seed < 200 && len(orders) < 3*2*1; seed++ {
		orders[probeGo(t, seed, "order")] = true
	}
	require.Len(t, orders, 3*2*1)
}

func TestGoSpinningLetsTimePass(t *testing.T) {
	for seed, command := range []string{"poll", "gosched", "atomic", "select"} {
		ended, err := time.ParseDuration(probeGo(t, uint64(seed), command))
		require.NoError(t, err)
		require.InDelta(t, 1.005, ended.Seconds(), 0.0051, command)
	}
	require.Empty(t, probeGo(t, 0, "deadlock"))
}

func TestGoFailures(t *testing.T) {
	for _, c := range []struct{ command, what, output, stderr string }{
		{"panic", "exited with status 2", "last", "panic: broken"},
		{"fatal", "exited with status 1", "last", "broken"},
		{"return", "exited with status 0", "last", ""},
		{"flood", "wrote more than", "", ""},
		{"loop", "without waiting for input or a timer", "", ""},
	} {
		t.Run(c.command, func(t *testing.T) {
			var o Options
			if c.command == "loop" {
				o.Timeout = 100 * time.Millisecond
			}
			n := startProbe(t, o)
			lines, err := runGo(n, c.command)
			require.ErrorContains(t, err, c.what)
			require.Equal(t, c.output, strings.Join(lines, "\n"))
			require.Contains(t, string(n.Close()), c.stderr)
		})
	}
}

func writeGo(t *testing.T, files map[string]string) string {
	long.Only(t, "builds a program")
	dir := t.TempDir()
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

func TestGoFindsTheSourceOfABinary(t *testing.T) {
	dir := writeGo(t, map[string]string{
		"go.mod":  "module example.com/node\ngo 1.20\n",
		"main.go": "package main\nvar word string\nfunc main() { println(word, other); select {} }\n",
		"more.go": "package main\nvar other = f()\n//go:noinline\nfunc f() int { return answer }\n",
		"last.go": "package main\nconst answer = 42\n",
	})
	binary, source := filepath.Join(dir, "node"), filepath.Join(dir, "main.go")
	for _, subject := range [][]string{{"."}, {"more.go", "main.go", "last.go"}, {"last.go", "main.go", "more.go"}} {
		build := exec.Command("go", append([]string{"build", "-o", binary, "-ldflags=-s -X main.word=linked"}, subject...)...)
		build.Dir = dir
		require.NoError(t, build.Run())
		p, why, err := Open(binary, nil, Auto)
		require.NoError(t, err)
		require.Empty(t, why, subject)
		n, err := p.Start(Options{})
		require.NoError(t, err)
		_, err = runGo(n, "")
		require.Equal(t, "linked 42\n", string(n.Close()))
		require.NoError(t, err)
	}
	fallsBack := func(reason string) {
		p, why, err := Open(binary, nil, Auto)
		require.NoError(t, err)
		require.Equal(t, RealTime, p.Runtime())
		require.Contains(t, why, reason)
	}
	t.Setenv("PATH", "")
	fallsBack("the go command is not on the PATH")
	require.NoError(t, os.Chtimes(binary, time.Unix(1, 0), time.Unix(1, 0)))
	fallsBack("main.go is newer than the binary")
	require.NoError(t, os.Remove(source))
	fallsBack("main.go is gone")
}

func TestGoReplacesABinaryOnlyIfItsSourceGivesIt(t *testing.T) {
	const constant = "package main\nconst other = 42\n"
	dir := writeGo(t, map[string]string{
		"go.mod":  "module example.com/node\ngo 1.20\n",
		"main.go": "package main\nvar word string\nfunc main() { println(word, other); select {} }\n",
		"more.go": constant,
	})
	binary := filepath.Join(dir, "node")
	run := func(args ...string) {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	isReplaced := func() bool {
		_, err := sourceOfBinary(binary)
		return err == nil
	}
	run("go", "build", "-trimpath", "-ldflags=-s -w")
	require.True(t, isReplaced(), "flags that change no code")
	run("go", "build", "-trimpath", "-ldflags=-X main.word=linked")
	require.False(t, isReplaced(), "flags that are not recorded")

	if _, err := exec.LookPath("git"); err == nil {
		run("git", "init")
	}
	run("go", "build", "-buildvcs=auto") // whatever GOFLAGS says
	require.NoError(t, os.RemoveAll(filepath.Join(dir, ".git")))
	require.True(t, isReplaced(), "another state of version control")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "more.go"), []byte(strings.Replace(constant, "42", "43", 1)), 0o644))
	require.False(t, isReplaced(), "a changed file without functions")
}

func TestGoThatCannotBeBuilt(t *testing.T) {
	for _, c := range []struct{ name, source, want string }{
		{"main.go", "package main\nfunc main() { missing() }\n", "main.go:2:15: undefined: missing"},
		{"main.go", "package main\nimport \"C\"\nfunc main() {}\n", "it uses cgo"},
		{"main.go", "package library\n", "is not a main package"},
		{"notes.txt", "", "a folder without Go files"},
	} {
		_, _, err := Open(writeGo(t, map[string]string{c.name: c.source}), nil, Go)
		require.ErrorContains(t, err, c.want)
	}
}

func BenchmarkGo(b *testing.B) {
	p, _, err := Open("testdata/go/echo", nil, Go)
	require.NoError(b, err)
	in := Input{Wall: goEpoch, Lines: [][]byte{[]byte(`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1,"echo":"hello"}}`)}}
	start := func(b *testing.B) Node {
		n, err := p.Start(Options{})
		require.NoError(b, err)
		return n
	}
	step := func(b *testing.B, n Node) {
		if out, err := n.Step(in); err != nil || len(out.Lines) != 1 {
			b.Fatal(out, err)
		}
	}
	b.Run("start", func(b *testing.B) {
		for b.Loop() {
			n := start(b)
			step(b, n)
			n.Close()
		}
	})
	b.Run("step", func(b *testing.B) {
		n := start(b)
		defer n.Close()
		for b.Loop() {
			step(b, n)
		}
	})
}
