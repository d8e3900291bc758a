package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// In these tests a fault or a message comes at the instant between a node's wait for an event and that event's handler.

// afterOthers returns a fault that follows the events which are scheduled for its time by the unit before.
func afterOthers(units int, a sim.Action) sim.At {
	return after(units-1, perform(func(c *sim.Control) { c.Later(at(units), a) }))
}

// inOneStep returns an action that applies several.
func inOneStep(actions ...sim.Action) sim.Action {
	return perform(func(c *sim.Control) {
		for _, a := range actions {
			a.Apply(c)
		}
	})
}

func TestRestartedNodeDoesNotGetMessagesThatWaitedBeforeItsCrash(t *testing.T) {
	reboot := inOneStep(sim.Crash{Node: 1}, sim.Recover{Node: 1})
	for name, faults := range map[string][]sim.At{
		"paused": {after(0, sim.Pause{Node: 1}), after(12, inOneStep(sim.Resume{Node: 1}, reboot))},
		"slow":   {after(0, sim.Slow{Node: 1, Factor: 1, Work: 10 * unit}), afterOthers(12, reboot)},
	} {
		for _, fifo := range []bool{false, true} {
			// The first message arrives at 2, and the second at 21.
			p := acts{
				init: func(env *sim.Env) {
					env.After(unit, 1)
					env.After(20*unit, 2)
				},
				timeout: func(env *sim.Env, tag any) { env.Send(1, tag) },
			}
			rec := underFaults(t, sim.Config{New: cast(p), FIFO: fifo}, faults...)
			require.Equal(t, []int{2}, deliveredTicks(rec), name)
			require.Equal(t, []sim.Time{at(12)}, times(rec.of(sim.Drop)), name)
		}
	}
}

func TestSlowNodeSpendsNoTimeOnACanceledTimer(t *testing.T) {
	// The first message is handled at 11, and cancels a timer that has waited since 5. The second arrives at about 11.
	for _, sent := range []time.Duration{10*unit - 1, 10 * unit} {
		sender := acts{
			init: func(env *sim.Env) {
				env.Send(1, 1)
				env.After(sent, nil)
			},
			timeout: func(env *sim.Env, _ any) { env.Send(1, 2) },
		}
		var timer sim.Timer
		receiver := acts{
			init:    func(env *sim.Env) { timer = env.After(5*unit, nil) },
			receive: func(env *sim.Env, _ sim.NodeID, _ sim.Message) { env.Cancel(timer) },
		}
		rec := underFaults(t, sim.Config{New: cast(sender, receiver)}, after(0, sim.Slow{Node: 1, Factor: 1, Work: 10 * unit}))
		require.Equal(t, []sim.Time{at(11), at(21)}, times(rec.of(sim.Deliver)), "sent at %v", sent)
	}
}

func TestPauseAtTheEndOfTheWorkOnATimerKeepsTheOrder(t *testing.T) {
	pause := sim.Pause{Node: 1}
	for name, action := range map[string]sim.Action{
		"still slow": pause,
		"healed":     inOneStep(pause, sim.Heal{}),
		"resumed":    inOneStep(pause, sim.Resume{Node: 1}),
	} {
		// The timer is due at 1, and the work on it ends at 11. The message arrives at 5.
		sender := acts{init: func(env *sim.Env) { env.Send(1, 1) }}
		receiver := acts{init: func(env *sim.Env) { env.After(unit, nil) }}
		cfg := sim.Config{New: cast(sender, receiver), Network: sim.ConstantDelay(5 * unit)}
		slow := after(0, sim.Slow{Node: 1, Factor: 1, Work: 10 * unit})
		rec := underFaults(t, cfg, slow, afterOthers(11, action), after(100, sim.Resume{Node: 1}))
		var handled []sim.Kind
		for _, e := range rec.of(sim.Timeout, sim.Deliver) {
			handled = append(handled, e.Kind)
		}
		require.Equal(t, []sim.Kind{sim.Timeout, sim.Deliver}, handled, name)
	}
}
