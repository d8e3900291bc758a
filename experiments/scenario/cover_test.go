package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario/internal/render"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/trace"
)

const staleLate = `
protocol: raft
nodes: 3
params: {bug: local-reads}
clients: {count: 6, timeout: 300ms, retry: {policy: full-jitter, base: 20ms}, workload: {loop: open, rate: 60/s, keys: {count: 3}}}
duration: 12s
network: {latency: exponential(mean=1ms)}
trace: {events: 2000}
faults:
  - {kind: partition, nodes: [2], at: 8s, for: 2s}
`

// A late trace window is as complete as one at the start of the run. The leader crashes in the fourth minute, and
// another takes over.
func TestLateWindow(t *testing.T) {
	long.Only(t, "records three minutes of Raft")
	s, _, err := known.Open("../tests/testdata/inputs/late-fault.yaml")
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	at := func(d time.Duration) sim.Time { return sim.Time(d) }
	o, err := p.Execute(Execution{Quick: true, Record: true, From: at(179900 * time.Millisecond)})
	require.NoError(t, err)
	events := o.Trace.Whole()
	require.Less(t, events[0].Time, at(179900*time.Millisecond))
	require.Greater(t, events[len(events)-1].Time, at(181*time.Second))
	var b strings.Builder
	require.NoError(t, trace.Write(&b, o.Trace, "transcript", trace.Options{From: at(179900 * time.Millisecond), To: at(180400 * time.Millisecond)}))
	text := b.String()
	require.Contains(t, text, "leader {n2}, ")
	require.Contains(t, text, "3m0s  n2 crashes\n")
	require.Regexp(t, `3m0\.[1-3]\d+s  n[01] is leader \(term 2\)`, text, "a survivor wins after an election timeout")
}

// If a check fails long after the trace has ended, the part around the failure is recorded, and the offending operation
// is marked on its client's lane.
func TestPictureOfALateFailure(t *testing.T) {
	o := executed(t, planned(t, staleLate))
	require.Equal(t, sim.Violation, o.Verdict())
	from, to := render.Span(o.counterexamples[0].Ops)
	require.Greater(t, from, sim.Time(6*time.Second))
	require.True(t, o.Picture.From <= to && to < o.Picture.To, "%v is not in %v to %v", to, o.Picture.From, o.Picture.To)
	require.Equal(t, Hex(o.Result.Digest), o.Trace.Header.Digest)
	require.NoError(t, o.Trace.Check())
	mark := o.Picture.Marks[0]
	require.Contains(t, mark.Caption, "linearizable is violated: key ")
	i, ok := o.Trace.Index(mark.Events[len(mark.Events)-1])
	require.True(t, ok)
	read := o.counterexamples[0].Ops[0]
	for _, op := range o.counterexamples[0].Ops {
		if op.Return != sim.Never && op.Return > read.Return {
			read = op
		}
	}
	require.Equal(t, read.Return, o.Trace.Events[i].Time)
	require.Equal(t, sim.NodeID(read.Client), o.Trace.Events[i].Node)
	for _, format := range []string{"text", "svg", "html", "transcript"} {
		var b strings.Builder
		require.NoError(t, trace.Write(&b, o.Trace, format, o.Picture))
		require.Contains(t, b.String(), "linearizable is violated", format)
	}
}
