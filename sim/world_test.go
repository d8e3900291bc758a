package sim_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestADetachedWorldRunsOnUnobserved(t *testing.T) {
	seen := 0
	w, err := sim.New(sim.Config{
		Nodes:     2,
		New:       func(sim.NodeID) sim.Process { return twoWrites{} },
		Observers: []sim.Observer{sim.ObserverFunc(func(*sim.Event) { seen++ })},
		Properties: []sim.Property{{Name: "nothing is written", Check: func(v sim.View) error {
			if _, written := v.Durable(0, "a"); written {
				return errors.New("a is written")
			}
			return nil
		}}},
	})
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(1))
	before := seen
	w.Detach()
	require.NoError(t, w.Inject(1, 0, "write"))
	require.NoError(t, w.Run().Err)
	_, written := w.View().Durable(0, "a")
	require.True(t, written)
	require.Equal(t, before, seen)
}
