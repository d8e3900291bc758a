package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEvidenceTellsWhyAStreamVanished(t *testing.T) {
	const (
		kills = "1s kill n0\n2s arm n1 with crash failpoints as failpoint.n1.1\n"
		reset = "5s [WRN] RAFT [S1Nunr6R - _meta_] Resetting WAL state\n"
	)
	for name, c := range map[string]struct {
		faults, log string
		want        bool
	}{
		"reset after kills":            {kills, reset, true},
		"power failure":                {kills + "3s crash n2\n", reset, false},
		"power failure at a failpoint": {kills, "3s failpoint: power failure after Sync at raft.go:1\n" + reset, false},
		"empty snapshot":               {kills, "5s [WRN] RAFT [S1Nunr6R - _meta_] Snapshot corrupt, too short\n", false},
	} {
		require.Equal(t, c.want, resetsMetaLog(evidence{faults: c.faults, logs: []string{c.log}}), name)
	}
}
