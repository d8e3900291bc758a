//go:build unix

package tests

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

// echoInShell is a node for which there is no lockstep.
const echoInShell = `#!/bin/sh
while read -r line; do
	printf '%s\n' "$line" | sed -E 's/"src":("[^"]*"),"dest":("[^"]*")/"src":\2,"dest":\1/; s/msg_id/in_reply_to/; s/"type":"([a-z]*)"/"type":"\1_ok"/'
done
`

func TestMaelstromInRealTime(t *testing.T) {
	long.Only(t, "it builds the command, and runs for a second")
	bin, dir := buildCommand(t), t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "node"), []byte(echoInShell), 0o755))
	out := run(t, dir, bin, "maelstrom", "test", "-w", "echo", "--bin", "./node", "--node-count", "1", "--time-limit", "3", "--rate", "10")
	require.Contains(t, out, "echo  seed 1  pass")
	require.Contains(t, out, "cannot be replayed")
}

// The node starts a process that ignores its input and holds a pipe open. The pipe closes when both have ended.
func TestNoNodeOutlivesTheCommand(t *testing.T) {
	long.Only(t, "it builds the command")
	bin := buildCommand(t)
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		dir := t.TempDir()
		name := filepath.Join(dir, "pipe")
		require.NoError(t, syscall.Mkfifo(name, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "node"), []byte("#!/bin/sh\nexec 3>\"$1\"\nsleep 1000 &\necho started >&3\nwait\n"), 0o755))
		command := exec.Command(bin, "maelstrom", "test", "-w", "echo", "--bin", "./node", "--node-count", "1", name)
		command.Dir, command.Env = dir, append(os.Environ(), "TMPDIR="+dir)
		require.NoError(t, command.Start())
		pipe, err := os.Open(name)
		require.NoError(t, err)
		defer pipe.Close()
		_, err = bufio.NewReader(pipe).ReadString('\n')
		require.NoError(t, err)
		require.NoError(t, command.Process.Signal(signal))
		require.Error(t, command.Wait())
		_, err = io.ReadAll(pipe)
		require.NoError(t, err)
	}
}

// TestMaelstromPage runs the commands of docs/howto/run-maelstrom-nodes.md on a Go node that does not retry.
func TestMaelstromPage(t *testing.T) {
	long.Only(t, "it builds the command and a node")
	bin, dir := buildCommand(t), t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(dir, "node"), os.DirFS("../../internal/realcode/maelstrom/testdata/node")))
	out := runWith(t, 1, dir, bin, append(words(documented(t, maelstromPage, 0))[1:], "--step-timeout", "2m", "broadcast", "no-retry")...)
	_, blocks := readme(t, maelstromPage)
	shown := find(t, blocks, "text", 0).text
	require.Contains(t, out, strings.TrimSuffix(shown, "...\n"))
	require.Contains(t, runWith(t, 1, dir, bin, "replay", "out/broadcast-1/minimized.json"), "the digest matches")
	require.Contains(t, runWith(t, 1, dir, bin, "hunt", "out/broadcast-1/scenario.yaml", "--shrink", "0", "--out", "hunted"), "violation: broadcast")
}
