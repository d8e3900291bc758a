package election

import (
	"testing"

	"lightcone/notebooks/checks/judge"
)

func server() judge.Server { return &Process{} }

func TestMain(m *testing.M) { judge.Election().Main(m) }

func TestCalm(t *testing.T) { judge.Calm(t, server) }

func TestPartitions(t *testing.T) { judge.Partitions(t, server) }

func TestCrashes(t *testing.T) { judge.Crashes(t, server) }
