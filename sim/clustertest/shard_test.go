//go:build linux

package clustertest_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/huntshard"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// mergedVerdict records one seed as a shard does, merges it, and returns the verdict that the command would read.
func mergedVerdict(t *testing.T, setup func(*cluster)) sim.Verdict {
	dir := t.TempDir()
	step := func(r huntshard.Request) {
		r.Worker = filepath.Join(dir, "worker")
		t.Setenv(huntshard.Variable, string(must(json.Marshal(r))))
		record(t, 1, setup)
	}
	tallies := filepath.Join(dir, "tallies")
	merged := filepath.Join(dir, "merged")
	step(huntshard.Request{Build: true})
	step(huntshard.Request{Record: tallies, First: 1, Last: 1})
	step(huntshard.Request{Merge: tallies, Merged: merged, Out: dir})
	var result huntshard.Result
	require.NoError(t, json.Unmarshal(must(os.ReadFile(merged)), &result))
	return result.Verdict
}

func TestMergeGivesTheCommandItsVerdict(t *testing.T) { inBothPlaces(t, testMergedVerdicts) }

func testMergedVerdicts(t *testing.T, place placer) {
	for want, setup := range map[sim.Verdict]func(*cluster){
		sim.Pass:      alone(func() {}),
		sim.Violation: broken,
		sim.Undecided: func(*cluster) {}, // a cluster without nodes cannot run
		sim.Nondeterminism: func(c *cluster) {
			process := os.Getpid()
			alone(func() { clustertest.Fail(strconv.Itoa(process), "differs in each run") })(c)
		},
	} {
		t.Run(want.String(), func(t *testing.T) { require.Equal(t, want, mergedVerdict(t, place(setup))) })
	}
}
