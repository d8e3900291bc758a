package replication

import (
	"testing"

	"lightcone/notebooks/checks/judge/raftlog"
	"lightcone/sim"
)

// The last stage has every fault and every check. In the long tier, TestThePage runs all stages with their own budgets.
func TestStore(t *testing.T) {
	t.Setenv("LIGHTCONE_RUNS", "20")
	raftlog.Store(t, func() sim.Process { return &Process{} })
}
