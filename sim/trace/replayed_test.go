package trace_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

func TestReplayedSkipsEventsThatReadTheSame(t *testing.T) {
	run := func(id uint64, last sim.Kind) *trace.Trace {
		events := []trace.Event{{ID: id, Kind: sim.Init}, {ID: id + 1, Time: 5, Kind: last}}
		return &trace.Trace{Header: trace.Header{Nodes: 1, End: 9}, Events: events}
	}
	names := []string{"db"}
	text := trace.Diverge(run(1, sim.Crashed), run(2, sim.Paused)).Replayed(names)
	require.Regexp(t, `both +0s db starts\n +recorded +5ns db crashes\n +now +5ns db pauses\n$`, text)
	text = trace.Diverge(run(1, sim.Crashed), run(2, sim.Crashed)).Replayed(names)
	require.Contains(t, text, "a detail of this event: 0s db starts")
}
