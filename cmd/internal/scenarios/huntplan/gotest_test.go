//go:build linux

package huntplan

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/huntshard"
	"lightcone/sim"
)

// merge merges records with a shell script in place of the test binary.
func merge(t *testing.T, script string, records ...string) (sim.Verdict, error) {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, binaryFile), []byte("#!/bin/sh\n"+script), 0o755))
	var blocks [][]byte
	for _, r := range records {
		blocks = append(blocks, []byte(r))
	}
	h := &TestHunt{test: &Test{}, dir: dir}
	return h.Merge(t.Context(), blocks, dir, io.Discard, io.Discard)
}

func TestMergePassesOnlyIfNoTestWasSkipped(t *testing.T) {
	const (
		oneCall    = `["{}\n"]`
		twoCalls   = `["{}\n", "{}\n"]`
		mergesOnce = `echo >> "$(echo "$LIGHTCONE_SHARD" | sed 's/.*"Merged":"\([^"]*\)".*/\1/')"`
	)
	verdict, err := merge(t, mergesOnce, oneCall, oneCall)
	require.NoError(t, err)
	require.Equal(t, sim.Pass, verdict)

	verdict, err = merge(t, mergesOnce, twoCalls, twoCalls)
	require.ErrorContains(t, err, "2 times in the shards, and 1 time here")
	require.NotEqual(t, sim.Pass, verdict)

	_, err = merge(t, mergesOnce, oneCall, twoCalls)
	require.ErrorContains(t, err, "1 time for the first block of seeds, and 2 times for another")
}

// failsWith returns a script that writes results, and then fails as a test does.
func failsWith(t *testing.T, results ...any) string {
	script := `merged=$(echo "$LIGHTCONE_SHARD" | sed 's/.*"Merged":"\([^"]*\)".*/\1/')` + "\n"
	for _, r := range results {
		line, err := json.Marshal(r)
		require.NoError(t, err)
		script += fmt.Sprintf("echo '%s' >> \"$merged\"\n", line)
	}
	return script + "echo '    seed 1: nondeterminism'; exit 1"
}

func TestMergeOfAFailedTestGivesItsWorstVerdict(t *testing.T) {
	const (
		twoCalls  = `["{}\n", "{}\n"]`
		differing = `["{}\n", "{\"Differ\":{\"Seed\":1}}\n"]`
	)
	result := func(v sim.Verdict) any { return huntshard.Result{Test: "TestA", Verdict: v} }
	for name, c := range map[string]struct {
		results []any
		record  string
		want    sim.Verdict
	}{
		"undecided":                    {[]any{result(sim.Undecided), result(sim.Pass)}, twoCalls, sim.Undecided},
		"violation and undecided":      {[]any{result(sim.Violation), result(sim.Undecided)}, twoCalls, sim.Violation},
		"nondeterminism":               {[]any{result(sim.Pass), result(sim.Nondeterminism)}, twoCalls, sim.Nondeterminism},
		"failure outside the runs":     {[]any{result(sim.Pass), result(sim.Pass)}, twoCalls, sim.Violation},
		"older binary":                 {[]any{"TestA", "TestB"}, twoCalls, sim.Violation},
		"older binary, differing runs": {[]any{"TestA", "TestB"}, differing, sim.Nondeterminism},
	} {
		verdict, err := merge(t, failsWith(t, c.results...), c.record)
		require.NoError(t, err, name)
		require.Equal(t, c.want, verdict, name)
	}
	_, err := merge(t, failsWith(t, result(sim.Undecided)), twoCalls)
	require.ErrorContains(t, err, "2 times in the shards, and 1 time here")
}
