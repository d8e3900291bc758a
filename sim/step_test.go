package sim_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// crashPointCheck returns a world in which n0 crashes inside Init or Timeout. Its property fails if it is checked there.
func crashPointCheck(t *testing.T, inInit bool) *sim.World {
	isInside := false
	handler := func(env *sim.Env) {
		isInside = true
		env.Note("first")
		env.Note("second")
		isInside = false
	}
	process := acts{init: handler}
	if !inInit {
		process.init = func(env *sim.Env) { env.After(unit, nil) }
		process.timeout = func(env *sim.Env, _ any) { handler(env) }
	}
	outside := sim.Property{Name: "outside", AtCrashPoint: true, Check: func(sim.View) error {
		if isInside {
			return errors.New("the handler is running")
		}
		return nil
	}}
	w := newWorld(t, sim.Config{Nodes: 1, New: cast(process), Properties: []sim.Property{outside}})
	w.Steer().Interrupt(0, 1)
	return w
}

func TestCrashPointOfInitIsNotChecked(t *testing.T) {
	w := crashPointCheck(t, true)
	require.Equal(t, sim.Pass, w.Run().Verdict)
	require.False(t, w.View().Up(0))

	require.Equal(t, sim.Violation, crashPointCheck(t, false).Run().Verdict)
}
