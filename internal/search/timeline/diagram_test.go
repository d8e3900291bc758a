package timeline

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/trace"
)

func TestDiagramMarksTheStepsWithoutTheLowerLayer(t *testing.T) {
	for name, p := range map[string]sim.Property{"invariant": balanceBelow(3), "liveness": neverDone} {
		r, _ := foldedRun(t, bankWith(twoDeposits, nil, p))
		lines := strings.Join(strings.Fields(strings.Join(r.Lines(), " ")), " ")
		d := r.Diagram(2000)
		require.Equal(t, "the lower layer", d.Omits, name)
		require.NoError(t, trace.Write(io.Discard, d.Trace, "svg", d.Options))
		require.Len(t, d.Options.Marks, len(r.shown)+1, "one for each step, and one for the failure")
		for i, s := range r.shown {
			mark := d.Options.Marks[i]
			require.Contains(t, lines, mark.Caption)
			at, _ := d.Trace.Index(mark.Events[0])
			require.Equal(t, s.Time, d.Trace.Events[at].Time)
			require.True(t, d.Options.From <= s.Time && s.Time <= d.Options.To)
		}
		require.InDelta(t, float64(ms(500)), float64(d.Options.From), float64(ms(5)), "the first deposit")
		for _, e := range d.Trace.Events[:len(d.Trace.Events)-1] { // the failure may show at an event of Raft
			if e.ID != d.Options.Marks[len(r.shown)].Events[0] {
				require.NotRegexp(t, ofRaft, e.Value.Text+e.Text)
			}
		}
	}
}

func TestDiagramOfALongSpanHasOnlyTheSteps(t *testing.T) {
	messages := map[int]sim.Message{500: deposit{1}, 1500: deposit{2}}
	for at := 600; at < 1400; at += 20 {
		messages[at] = deposit{0}
	}
	r, _ := foldedRun(t, bankWith(messages, nil, balanceBelow(3)))
	r.Lines()
	const events = 150
	d := r.Diagram(events)
	require.Equal(t, "the other steps", d.Omits)
	require.Less(t, len(d.Trace.Whole()), events)
	require.Less(t, d.Options.From, ms(510))
	require.NoError(t, trace.Write(io.Discard, d.Trace, "svg", d.Options))
}
