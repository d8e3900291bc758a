package tests

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUnusedModelsGetAWarning(t *testing.T) {
	const wallStep = "faults=[{kind: wall-step, node: 1, by: -1s, at: 2s}]"
	for _, c := range []struct {
		protocol string
		sets     []string
		want     string // "" if the model is used or measured
	}{
		{"chain-replication", []string{"disk.latency=10ms"}, "disk had no effect"},
		{"raft", []string{"disk.latency=10ms"}, ""},
		{"raft", []string{"clocks.offset=-500ms..500ms"}, "clocks.offset had no effect"},
		{"raft", []string{"clocks.offset=-500ms..500ms", "clocks.skew-limit=1s"}, ""},
		{"idle", []string{"clocks.offset=-500ms..500ms"}, ""},
		{"raft", []string{"clocks.drift=-1000ppm..1000ppm"}, ""},
		{"raft", []string{"clocks.steps=[{at: 2s, by: 1s}]"}, "clocks.steps had no effect"},
		{"raft", []string{wallStep}, "wall-step fault had no effect"},
		{"quorum", []string{wallStep}, ""},
		{"idle", []string{"network.bandwidth=1Mbit/s"}, "network.bandwidth had no effect"},
		{"raft", []string{"network.bandwidth=1Mbit/s"}, ""},
		{"idle", []string{"processor.receive=1ms"}, "processor had no effect"},
		{"raft", []string{"processor.receive=1ms"}, ""},
		{"raft", []string{"clients.hedge=200ms"}, "clients.hedge had no effect"},
		{"raft", []string{"clients.hedge=1ms"}, ""},
	} {
		t.Run(fmt.Sprint(c.protocol, c.sets), func(t *testing.T) {
			notes := allNotes(starterRun(t, c.protocol, 1, append(c.sets, "duration=3s")...))
			if c.want == "" {
				require.NotContains(t, notes, "no effect")
			} else {
				require.Contains(t, notes, c.want)
			}
		})
	}
}
