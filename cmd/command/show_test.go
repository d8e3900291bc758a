package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestShowCopiesAScenarioWithItsData(t *testing.T) {
	inEmptyDir(t)
	code, printed, note := lightcone(t, "show", "trace-replay")
	require.Zero(t, code)
	require.Contains(t, note, "--out")

	code, _, _ = lightcone(t, "show", "trace-replay", "--out", "mine")
	require.Zero(t, code)
	written, err := os.ReadFile("mine/scenario.yaml")
	require.NoError(t, err)
	require.Equal(t, printed, string(written))

	code, _, problem := lightcone(t, "show", "cap", "--out", "mine")
	require.Equal(t, 2, code)
	require.Contains(t, problem, "already exists")

	// The user's data file takes precedence over the study's.
	data, err := filepath.Glob("mine/*.csv")
	require.NoError(t, err)
	require.Len(t, data, 1)
	require.NoError(t, os.WriteFile(data[0], []byte("nonsense\n"), 0o644))
	code, _, problem = lightcone(t, "run", "mine")
	require.Equal(t, 2, code)
	require.Contains(t, problem, filepath.Base(data[0]))
}

func TestShowSuggestsAName(t *testing.T) {
	code, _, problem := lightcone(t, "show", "clocks-van")
	require.Equal(t, 2, code)
	require.Contains(t, problem, "clocks-wan")
}
