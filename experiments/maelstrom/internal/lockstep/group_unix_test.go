//go:build unix

package lockstep

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheWatchdogRemovesOnlyItsOwnFolders(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a [b] *")
	for _, name := range []string{"own-1/n0", "own-2", "other-1"} {
		require.NoError(t, os.MkdirAll(filepath.Join(dir, name), 0o700))
	}
	require.NoError(t, exec.Command("/bin/sh", "-c", watch, "sh", filepath.Join(dir, "own-")).Run()) // its input is empty
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, left, 1)
	require.Equal(t, "other-1", left[0].Name())
}
