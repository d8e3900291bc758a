package replication

import (
	"testing"

	"lightcone/notebooks/checks/judge/raftlog"
	"lightcone/sim"
)

// The last stage has every fault and every check. With -modules, TestThePage runs all stages.
func TestStore(t *testing.T) { raftlog.Store(t, func() sim.Process { return &Process{} }) }
