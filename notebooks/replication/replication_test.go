package replication

import (
	"testing"

	"lightcone/notebooks/checks/judge"
	"lightcone/notebooks/checks/judge/raftlog"
	"lightcone/sim"
)

func server() sim.Process { return &Process{} }

func TestMain(m *testing.M) { judge.Replication().Main(m) }

func TestAgreement(t *testing.T) { raftlog.Agreement(t, server) }

func TestRepair(t *testing.T) { raftlog.Repair(t, server) }

func TestRestarts(t *testing.T) { raftlog.Restarts(t, server) }

func TestCommitRule(t *testing.T) { raftlog.CommitRule(t, server) }

func TestStore(t *testing.T) { raftlog.Store(t, server) }
