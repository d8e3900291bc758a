package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search/restage"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

// minimizedBug hunts a planted bug from a seed on, and returns the minimized failure. It requires that the correct protocol passes
// the same run, which it might not if minimizing had left the protocol's model.
func minimizedBug(t *testing.T, protocol, bug string, first int) *hunt.ShrunkSummary {
	dir := filepath.Join(t.TempDir(), "out")
	seeds := fmt.Sprintf("%d..%d", first, first+hunt.MostSwarmRuns)
	code, out, errs := lightcone(t, "hunt", protocol, "--set", "params.bug="+bug, "--seeds", seeds, "--reruns", "0", "--why=false", "--json", "--out", dir)
	require.Equal(t, exitFailed, code, errs)
	var summary hunt.Summary
	require.NoError(t, json.Unmarshal([]byte(out), &summary))

	data, err := os.ReadFile(filepath.Join(dir, "repro.json"))
	require.NoError(t, err)
	repro, err := experiments.Catalog().ReadRepro("repro.json", data)
	require.NoError(t, err)
	settings, err := repro.Settings()
	require.NoError(t, err)
	fixed, err := settings.With("params.bug=null")
	require.NoError(t, err)
	plan, err := fixed.PlanSaved(repro.Seed, repro.Edits, repro.Without)
	require.NoError(t, err)
	correct, err := plan.Execute(scenario.Execution{Strict: true})
	require.NoError(t, err)
	require.Empty(t, scenario.FirstFailed(correct.Verdicts, sim.Violation).Name)
	return summary.Shrunk
}

func TestFigure8ShrinksToAFewFaults(t *testing.T) {
	long.Only(t, "hunts and minimizes for seconds")
	for seedRange := range tier.Size(0, 1, 5) {
		size := minimizedBug(t, "raft", "commit-old-term", 1+100_000*seedRange+tier.Offset()).After
		require.LessOrEqual(t, size.Faults+size.Mishaps, restage.FewFaults)
	}
}

// This test measures the figure on minimizing in docs/evidence/finding-bugs.md. make minimizing runs it.
func TestMinimizedBugsHaveFewFaults(t *testing.T) {
	tier.OnlyFull(t, "hunts and minimizes for a minute")
	bugs := [][2]string{
		{"abd", "blind-store"},
		{"ben-or", "always-tosses"},
		{"causal-broadcast", "one-ahead"},
		{"chord", "lone-founder"},
		{"crdt-sequence", "own-counter"},
		{"crdt-set", "no-tags"},
		{"crdt-set", "no-tombstones"},
		{"kv", "no-dedup"},
		{"pbft", "digest-ignored"},
		{"pbft", "proofs-unchecked"},
		{"primary-backup", "lease-from-receipt"},
		{"primary-backup", "stale-promotion"},
		{"primary-backup", "switchover-without-catch-up"},
		{"primary-backup", "unleased-reads"},
		{"raft", "index-leased-early"},
		{"raft", "leader-skips-sync"},
		{"termination-detection", "no-counts"},
		{"two-phase-commit", "send-before-log"},
		{"two-phase-commit", "silence-is-yes"},
		{"two-phase-commit", "uncertain-aborts"},
	}
	small := 0
	for _, b := range bugs {
		size := minimizedBug(t, b[0], b[1], 1+tier.Offset()).After
		t.Logf("%s %s: %+v", b[0], b[1], size)
		if size.Faults+size.Mishaps <= restage.FewFaults {
			small++
		}
	}
	require.GreaterOrEqual(t, 10*small, 9*len(bugs))
}
