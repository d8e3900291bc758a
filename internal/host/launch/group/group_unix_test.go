//go:build unix

package group

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/launch"
)

func TestProgramDoesNotRunIfItsParentDiesBeforeRegisteringIt(t *testing.T) {
	childEnd, gate, err := os.Pipe()
	require.NoError(t, err)
	defer childEnd.Close()
	gate.Close()
	argv := shell(gateScript, "echo", "ran")
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.ExtraFiles = []*os.File{childEnd}
	output, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Empty(t, output)
}

func TestCloseKillsWhatTheProgramHasStarted(t *testing.T) {
	output, childEnd, err := os.Pipe()
	require.NoError(t, err)
	defer output.Close()
	command := launch.Command{Argv: shell("(echo; sleep 60; echo survived) & wait"), Env: os.Environ()}
	g, err := Start(command, os.Stdin, childEnd, childEnd)
	require.NoError(t, err)
	childEnd.Close()
	_, err = output.Read(make([]byte, 1))
	require.NoError(t, err)
	g.Close()
	rest, err := io.ReadAll(output)
	require.NoError(t, err)
	require.Empty(t, rest)
}

func TestReaperRemovesOnlyItsOwnFolders(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a [b] *")
	for _, name := range []string{"own-1/n0", "own-2", "other-1"} {
		require.NoError(t, os.MkdirAll(filepath.Join(dir, name), 0o700))
	}
	require.NoError(t, exec.Command("/bin/sh", "-c", reaperScript, "sh", filepath.Join(dir, "own-")).Run()) // its input is empty
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, left, 1)
	require.Equal(t, "other-1", left[0].Name())
}
