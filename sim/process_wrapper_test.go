package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// watcher is a wrapper that monitors all nodes, and counts its notices and its calls of Reseed.
type watcher struct {
	sim.Process
	notices, reseeds int
}

func (w *watcher) Inner() sim.Process       { return w.Process }
func (w *watcher) Monitors(sim.NodeID) bool { return true }
func (w *watcher) Reseed(*sim.Rand)         { w.reseeds++ }
func (w *watcher) Timeout(*sim.Env, any)    { w.notices++ }

func TestWrapperCanBeAMonitorAndAReseeder(t *testing.T) {
	inner := &watcher{Process: acts{}}
	outer := &watcher{Process: inner}
	cfg := sim.Config{New: cast(outer), FailStop: &sim.FailStop{Within: unit}}
	underFaults(t, cfg, after(1, sim.Crash{Node: 1}), after(2, sim.Reseed{Seed: 2}))
	require.Equal(t, 1, outer.notices, "one notice serves all layers")
	require.Equal(t, 1, outer.reseeds)
	require.Equal(t, 1, inner.reseeds)
}
