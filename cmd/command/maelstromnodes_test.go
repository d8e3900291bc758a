//go:build unix

package command

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// withNodes changes to a new repository that holds the nodes of testdata/nodes.
func withNodes(t *testing.T) {
	t.Helper()
	long.Only(t, "it starts interpreters")
	for _, name := range []string{"python3", "node"} {
		if _, err := exec.LookPath(name); err != nil {
			t.Skip(err)
		}
	}
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, os.DirFS("testdata/nodes")))
	require.NoError(t, os.Mkdir(filepath.Join(root, ".git"), 0o755))
	t.Chdir(root)
}

// patientTest starts a command whose nodes do not count as stuck on a busy machine.
const patientTest = "maelstrom test --step-timeout 2m "

func maelstromTest(t *testing.T, args string) (code int, output string) {
	t.Helper()
	code, out, errs := lightcone(t, strings.Fields(patientTest+args)...)
	return code, out + errs
}

func TestAScriptWithoutAShebangGoesToTheShell(t *testing.T) {
	withNodes(t)
	code, out := maelstromTest(t, "-w echo --bin ./wrapper-without-shebang --node-count 1 --time-limit 1")
	require.Equal(t, exitPass, code, out)

	code, out = maelstromTest(t, "-w echo --bin ./wrapper-without-shebang --nemesis clock-skew")
	require.Equal(t, exitUsage, code, out)
	require.Contains(t, out, "reads the real clock")
}

// writeNode writes a node that runs in real time: some shell commands, followed by an echo server.
func writeNode(t *testing.T, commands string) {
	t.Helper()
	echo, err := os.ReadFile("wrapper-without-shebang")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("node", []byte(commands+"\n"+string(echo)), 0o755))
}

func TestASlowStartDoesNotUseUpTheWorkloadsTime(t *testing.T) {
	withNodes(t)
	for name, commands := range map[string]string{
		"silent": "sleep 1",
		"needs a service": `read -r init
			me=$(echo "$init" | sed -E 's/.*"dest":"([^"]*)".*/\1/')
			echo '{"src": "'$me'", "dest": "lin-tso", "body": {"type": "ts", "msg_id": 1}}'
			read -r timestamp
			sleep 1
			echo '{"src": "'$me'", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}'`,
	} {
		writeNode(t, commands)
		code, out := maelstromTest(t, "-w echo --bin ./node --node-count 2 --time-limit 0.5 --rate 50 --latency 20")
		require.Equal(t, exitPass, code, "%s: %s", name, out)
	}
}

func TestANodeThatExitsAtItsStartIsNotWaitedFor(t *testing.T) {
	withNodes(t)
	writeNode(t, "exit 3")
	code, out := maelstromTest(t, "-w echo --bin ./node --node-count 1")
	require.NotEqual(t, exitPass, code, out)
	require.Contains(t, out, "exited with status 3")
}

func TestMistakesOfNodesAreNamed(t *testing.T) {
	withNodes(t)
	for mistake, want := range map[string]string{
		"forwards":   `multiply messages of type "share" without bound`,
		"no-newline": `wrote \{.*"init_ok".*\} without a newline`,
		"exception":  `(?s)undecided: g-counter: .*n0 reported a panic or an exception.*KeyError`,
	} {
		code, out := maelstromTest(t, "-w g-counter --bin faulty.py --node-count 3 --shrink 0 -- "+mistake)
		require.NotEqual(t, exitPass, code, out)
		require.Regexp(t, want, out)
	}
}

func TestANemesisThatNeedsTwoNodesIsRefusedForOne(t *testing.T) {
	inEmptyDir(t)
	code, out := maelstromTest(t, "-w echo --bin . --node-count 1 --nemesis partition")
	require.Equal(t, exitUsage, code)
	require.Contains(t, out, "one node has no links")
}

const staleCounter = "-w g-counter --bin stale-counter.js --node-count 2 --rate 20 --time-limit 1"

func TestAStaleResponseIsShownAndReplaysInAnotherClone(t *testing.T) {
	withNodes(t)
	code, out := maelstromTest(t, staleCounter+" --test-count 20 --out out")
	require.Equal(t, exitFailed, code, out)
	require.Contains(t, out, "a stale response")
	diagram, err := os.ReadFile("out/minimized.html")
	require.NoError(t, err)
	require.Regexp(t, `operation \d+ \(add on n`, string(diagram))
	require.Contains(t, string(diagram), "a stale response")

	first, err := os.Getwd()
	require.NoError(t, err)
	clone := filepath.Join(t.TempDir(), "clone")
	require.NoError(t, os.CopyFS(clone, os.DirFS(first)))
	require.NoError(t, os.Remove("stale-counter.js"))
	t.Chdir(t.TempDir())
	for _, name := range []string{"repro.json", "minimized.json"} {
		repro := filepath.Join(clone, "out", name)
		text, err := os.ReadFile(repro)
		require.NoError(t, err)
		require.NotContains(t, string(text), first)
		code, out, errs := lightcone(t, "replay", repro)
		require.Equal(t, exitFailed, code, errs)
		require.Contains(t, out, "the digest matches")
	}
}

func TestAnInterruptEndsMinimizingAndLeavesNothingBehind(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	withNodes(t)
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		temp := t.TempDir()
		cmd := exec.Command(self, strings.Fields(patientTest+staleCounter+" --rate 300 --test-count 20 --out out")...)
		cmd.Env = append(os.Environ(), "LIGHTCONE_COMMAND=1", "TMPDIR="+temp)
		var errs bytes.Buffer
		cmd.Stderr = &errs
		pipe, err := cmd.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, cmd.Start())
		out := bufio.NewReader(pipe)
		headline, err := out.ReadString('\n')
		require.NoError(t, err)
		require.Contains(t, headline, "violation", "the failure is printed before it is minimized")

		require.NoError(t, cmd.Process.Signal(signal))
		stuck := time.AfterFunc(5*time.Minute, func() { cmd.Process.Kill() })
		rest, _ := io.ReadAll(out)
		require.Error(t, cmd.Wait())
		stuck.Stop()
		require.Equal(t, exitFailed, cmd.ProcessState.ExitCode(), errs.String())
		require.Contains(t, errs.String(), "the best result so far")
		require.Contains(t, string(rest), "replay: ")
		require.FileExists(t, "out/repro.json")
		left, err := os.ReadDir(temp)
		require.NoError(t, err)
		require.Empty(t, left)
	}
}

// Version 0.3.0 stored the absolute path of the node.
func TestReleasedMaelstromReproReplays(t *testing.T) {
	repro, err := os.ReadFile("testdata/released/0.3.0/maelstrom.json")
	require.NoError(t, err)
	withNodes(t)
	here, err := os.Getwd()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("repro.json", bytes.ReplaceAll(repro, []byte("/opt/example"), []byte(here)), 0o644))
	code, out, errs := lightcone(t, "replay", "repro.json")
	require.Equal(t, exitFailed, code, errs)
	require.Contains(t, out, "the digest matches")
}

func TestANodeRunsAndReplaysFromOutsideItsRepository(t *testing.T) {
	withNodes(t)
	absolute, err := filepath.Abs("faulty.py")
	require.NoError(t, err)
	outside := t.TempDir()
	relative, err := filepath.Rel(outside, absolute)
	require.NoError(t, err)
	t.Chdir(outside)
	for _, bin := range []string{relative, absolute} {
		code, out := maelstromTest(t, "-w g-counter --node-count 1 --time-limit 1 --out out --shrink 0 --bin "+bin+" -- none")
		require.Equal(t, exitFailed, code, out)
		require.Contains(t, out, "wrong total", "the node always reads 0")
		for _, again := range []string{"replay out/repro.json", "run out/scenario.yaml --shrink 0 --out again"} {
			code, out, errs := lightcone(t, strings.Fields(again)...)
			require.Equal(t, exitFailed, code, "%s%s", out, errs)
			require.Contains(t, out, "wrong total")
		}
		// A file with the same name must not take the node's place.
		require.NoError(t, os.WriteFile("faulty.py", []byte("raise SystemExit(1)"), 0o755))
	}
}
