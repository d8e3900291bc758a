package programs

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

const ms = sim.Time(time.Millisecond)

// history returns one operation every 100ms. In outcomes, a dot succeeds after 10ms, an x fails, and a ? gets no response.
func history(outcomes string) (h check.History) {
	for i, outcome := range outcomes {
		op := check.Operation{Invoke: sim.Time(i) * 100 * ms, Outcome: check.OK}
		op.Return = op.Invoke + 10*ms
		switch outcome {
		case 'x':
			op.Outcome = check.Failed
		case '?':
			op.Outcome = check.Unknown
			op.Return = sim.Never
		}
		h = append(h, op)
	}
	return h
}

func TestOutageLastsFromARequestToTheNextSuccess(t *testing.T) {
	r := &measure.Report{Span: measure.Span{To: 1500 * ms}}
	setOutages(r, history("xxx.x.x??..????"), 250*time.Millisecond, sim.Never)
	require.Equal(t, 310*ms, r.From, "startup is no outage")
	require.Equal(t, []measure.Outage{
		{Span: measure.Span{From: 600 * ms, To: 910 * ms}},
		{Span: measure.Span{From: 1100 * ms, To: 1500 * ms}, Open: true},
	}, r.Outages)
}

func TestServiceThatNeverRespondsIsDown(t *testing.T) {
	r := &measure.Report{Span: measure.Span{To: 500 * ms}}
	setOutages(r, history("?????"), 250*time.Millisecond, sim.Never)
	require.Equal(t, 1.0, r.Unavailability())
}

func TestClientGivesUpAfterItsTimeout(t *testing.T) {
	waits := waitsOf(history("?.?"), nil, 250*time.Millisecond, 300*ms, func(int) bool { return false })
	require.Equal(t, []kv.Wait{{Until: 250 * ms}, {From: 100 * ms, Until: 110 * ms}, {From: 200 * ms, Until: 300 * ms, UnderWay: true}}, waits)
}
