package scenario

import (
	"math"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestClientsOfAProtocolFollowALoadCurve(t *testing.T) {
	dir := fstest.MapFS{"load.csv": {Data: []byte("time,rps\n0,20\n4,0\n8,100\n12,0\n20,5\n")}}
	s, err := known.ReadIn(dir, "x.yaml", []byte("protocol: raft\nnodes: 3\nduration: 16s\nclients: {count: 4, timeout: 1s, sticky: true, trace: load.csv, workload: {}}"))
	require.NoError(t, err)
	require.Len(t, s.Reservations(), 1, "the last row is after the end")
	execute := func(p *Plan, err error) *Outcome {
		require.NoError(t, err)
		o, err := p.Execute(Execution{Lean: true})
		require.NoError(t, err)
		return o
	}
	o := execute(s.Plan(1))
	var counts [4]float64
	var invoked []sim.Time
	for _, op := range o.History {
		counts[op.Invoke/4e9]++
		invoked = append(invoked, op.Invoke)
	}
	for i, mean := range []float64{80, 0, 400, 0} {
		require.InDelta(t, mean, counts[i], 4*math.Sqrt(mean), i)
	}
	for _, m := range o.Measures {
		require.False(t, m.Low < m.High, "%s has a confidence interval", m.Name)
	}

	// A shrunk run, read from its saved files, keeps the times of its operations.
	saved, err := known.ReadSaved(s.Name, s.Source(), s.Files(), nil)
	require.NoError(t, err)
	shrunk := execute(saved.Edited(1, Edits{Operations: [][]uint64{{3, 60}, {}, {}, {}}}))
	require.Len(t, shrunk.History, 2)
	for _, op := range shrunk.History {
		off := math.Inf(1)
		for _, at := range invoked {
			off = min(off, math.Abs(float64(at-op.Invoke)))
		}
		require.Less(t, off, 100.0, "nanoseconds")
	}
}

func TestATableOfTimesAndValuesSaysHowItWasRead(t *testing.T) {
	const even, dates = `"time,value\n1,100\n2,150\n3,300\n"`, `"Time,Value\n2026-01-05 10:00:01,100\n2026-01-05 10:00:02,150\n2026-01-05 10:00:03,300\n"`
	for _, c := range []struct {
		clients string
		curve   bool
		note    string
	}{
		{even, false, `as a request log.*set clients.column to "value"`},
		{dates + ", zero: 2026-01-05 10:00:00", false, `as a request log.*set clients.column to "Value"`},
		{dates, true, `as a load curve.*"Value".*add the column operation`},
		{even + ", column: value", true, `^$`},
		{even + ", load-factor: 2", true, `^$`},
	} {
		s, err := known.ReadIn(fstest.MapFS{}, "x.yaml", []byte("protocol: raft\nnodes: 3\nduration: 5s\nclients: {count: 1, timeout: 1s, trace: "+c.clients+", workload: {}}"))
		require.NoError(t, err, c.clients)
		require.Equal(t, c.curve, s.Clients.Curve() != nil, c.clients)
		require.Regexp(t, c.note, strings.Join(s.Reservations(), "\n"), c.clients)
		if !c.curve {
			require.Len(t, s.Clients.Requests()[0], 3, c.clients)
		}
	}
}
