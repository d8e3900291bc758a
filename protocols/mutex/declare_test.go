package mutex_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/declare"
	"lightcone/protocols/mutex"
	"lightcone/sim"
)

func measure(t *testing.T, e declare.Protocol, params any, cfg sim.Config, name string) declare.Measure {
	t.Helper()
	in, err := e.Build(params, cfg.Nodes)
	require.NoError(t, err)
	cfg.New = in.New
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	for _, m := range in.Measures(w.View()) {
		if m.Name == name {
			return m
		}
	}
	t.Fatalf("no measure %q", name)
	return declare.Measure{}
}

// The mutex's message count is exact and has an expected value.
func TestMutexMeasure(t *testing.T) {
	e := mutex.Protocol()
	m := measure(t, e, e.Params(), sim.Config{Seed: 1, Nodes: 7}, "messages per entry")
	require.Equal(t, 18.0, m.Value)
	require.Equal(t, 18.0, m.Expected)

	cut := measure(t, e, e.Params(), sim.Config{Seed: 1, Nodes: 7, Until: sim.Time(60 * time.Millisecond)}, "messages per entry")
	require.True(t, math.IsNaN(cut.Expected), "a run that is cut short says nothing")
}
