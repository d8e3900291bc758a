package command

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Flags accept numbers and durations as people write them. For example, a seed of 010 is ten.
func TestTypedFlags(t *testing.T) {
	inEmptyDir(t)
	for typed, clean := range map[string][2]string{"--seed": {"010", "10"}, "--set": {"params.rounds=1e1", "params.rounds=10"}} {
		code, got, stderr := lightcone(t, "run", "small.yaml", typed, clean[0])
		require.Equal(t, exitPass, code, stderr)
		_, want, _ := lightcone(t, "run", "small.yaml", typed, clean[1])
		require.Equal(t, want, got)
	}
	_, got, _ := lightcone(t, "trace", "small.yaml", "--to", "20 ms")
	_, want, _ := lightcone(t, "trace", "small.yaml", "--to", "20ms")
	require.Equal(t, want, got)
	_, all, _ := lightcone(t, "trace", "small.yaml")
	require.NotEqual(t, all, got)
	_, got, _ = lightcone(t, "hunt", "small.yaml", "--seeds", "1..1_0")
	_, want, _ = lightcone(t, "hunt", "small.yaml", "--runs", "1e1")
	require.Contains(t, got, "10")
	require.Equal(t, want, got)
	code, _, stderr := lightcone(t, "hunt", "small.yaml", "--runs", "1,000")
	require.Equal(t, exitUsage, code)
	require.Contains(t, stderr, `--runs is "1,000", want a whole number`)
}
