package scenario

import (
	"math"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestClientsOfAProtocolFollowALoadCurve(t *testing.T) {
	dir := fstest.MapFS{"load.csv": {Data: []byte("time,rps\n0,20\n4,0\n8,100\n12,0\n20,5\n")}}
	s, err := known.ReadIn(dir, "x.yaml", []byte("protocol: raft\nnodes: 3\nduration: 16s\nclients: {count: 4, timeout: 1s, sticky: true, trace: load.csv}"))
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
