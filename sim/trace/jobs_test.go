package trace

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// signer answers each message after 10 ms of its own work. The other nodes send it one message each at the start.
type signer struct{}

func (signer) Init(env *sim.Env) {
	if env.ID() > 0 {
		env.Send(0, "sign")
	}
}

func (signer) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	if env.ID() == 0 {
		env.Charge(10 * time.Millisecond)
		env.Send(from, "signed")
	}
}

func (signer) Timeout(*sim.Env, any) {}

// busyTrace has two requests that arrive at 1 ms. Each takes 2 ms to receive, 10 ms to sign and 3 ms to answer.
func busyTrace(t testing.TB) *Trace {
	return record(t, sim.Config{
		Nodes: 3,
		New:   func(sim.NodeID) sim.Process { return signer{} },
		Processor: func(id sim.NodeID) sim.Processor {
			if id > 0 {
				return nil
			}
			return sim.FixedCosts{Receive: 2 * time.Millisecond, Send: 3 * time.Millisecond}
		},
	}, Keep{}, Header{})
}

func TestJobsSurviveAFileAndEveryFormat(t *testing.T) {
	tr := busyTrace(t)
	require.NoError(t, tr.Check())
	file := encode(t, tr)
	back, err := Read(bytes.NewReader(file))
	require.NoError(t, err)
	require.Equal(t, tr.Events, back.Events)
	require.Contains(t, draw(t, back, "transcript", Options{}), "n0 receives sign from n2, sent 18ms earlier, after waiting 15ms and 2ms of work")
	for _, format := range Formats() {
		for _, mapping := range []Mapping{TrueTime, Rank, Compressed, OwnClock} {
			require.NotContains(t, draw(t, back, format, Options{Mapping: mapping, From: milli(5)}), "NaN\"")
		}
	}
	_, err = Read(strings.NewReader(strings.Replace(string(file), `"waited":15000000`, `"waited":17000000`, 1)))
	require.ErrorContains(t, err, "0 to the start of the work, 16000000")
}

func TestDiagramShowsWorkAndWaits(t *testing.T) {
	tr := busyTrace(t)
	l := newLayout(tr, Options{Mapping: TrueTime}, svgLimit)
	at := func(ms int64) float64 { return l.axis.scale(ms * int64(time.Millisecond)) }
	var bounds []float64
	for _, j := range l.jobs[0] {
		bounds = append(bounds, j.x0, j.x1)
	}
	require.Equal(t, []float64{at(1), at(3), at(3), at(13), at(13), at(16), at(16), at(18), at(18), at(28), at(28), at(31)}, bounds)
	for _, a := range l.arrows {
		if a.from == 2 {
			require.Equal(t, at(1), a.x1, "the arrow ends where the message arrives")
			require.Equal(t, at(16), a.served)
		}
	}
	svg := draw(t, tr, "svg", Options{Mapping: TrueTime})
	require.Contains(t, svg, "processor is busy")
	require.Contains(t, svg, "message waits for the processor")
}

func TestADelayedSendBelongsToItsHandler(t *testing.T) {
	tr := busyTrace(t)
	order := NewOrder(tr)
	for i, e := range tr.Events {
		if e.Kind == sim.Send && e.From == 0 {
			require.Equal(t, e.To, tr.Events[order.Handler(i)].From)
		}
	}
}
