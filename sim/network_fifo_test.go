package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// burst sends eight numbers to n1 at once.
func burst() acts {
	return acts{init: func(env *sim.Env) {
		for k := range 8 {
			sendTick(env, k)
		}
	}}
}

// orderedLinks is a network that asks for FIFO links itself, as that of a hunt does.
type orderedLinks struct{ sim.ConstantDelay }

func (orderedLinks) OrdersLinksEndToEnd() {}

func TestFIFOSeparatesABurstOnlyWhereTiesCouldBeShuffled(t *testing.T) {
	plain := underFaults(t, sim.Config{New: cast(burst()), Network: sim.ConstantDelay(unit), FIFO: true})
	for _, arrival := range times(plain.of(sim.Deliver)) {
		require.Equal(t, at(1), arrival)
	}

	for _, cfg := range []sim.Config{
		{Network: sim.ConstantDelay(unit), FIFO: true, Shuffle: true},
		{Network: orderedLinks{sim.ConstantDelay(unit)}},
	} {
		cfg.New = cast(burst())
		rec := underFaults(t, cfg)
		require.Equal(t, []int{0, 1, 2, 3, 4, 5, 6, 7}, deliveredTicks(rec))
		require.IsIncreasing(t, times(rec.of(sim.Deliver)))
	}
}

// writesThenSends sends 1 after a write, and 2 a little later without one, if it is in a given incarnation.
func writesThenSends(incarnation int) acts {
	return acts{
		init: func(env *sim.Env) {
			if env.Incarnation() == incarnation {
				persistTick(env, 1)
				sendTick(env, 1)
				env.After(unit, nil)
			}
		},
		timeout: func(env *sim.Env, _ any) { sendTick(env, 2) },
	}
}

func TestFIFOHoldsAfterARestartOfTheSender(t *testing.T) {
	cfg := sim.Config{New: cast(writesThenSends(1)), Disk: sim.LatentDisk{Min: 10 * unit}, FIFO: true}
	rec := underFaults(t, cfg, after(1, sim.Crash{}), after(2, sim.Recover{}))
	require.Equal(t, []int{1, 2}, deliveredTicks(rec))
}

func TestFIFOHoldsOnAProcessor(t *testing.T) {
	cfg := sim.Config{Disk: sim.LatentDisk{Min: 10 * unit}, FIFO: true}
	cfg.Processor = func(sim.NodeID) sim.Processor { return sim.FixedCosts{} }

	cfg.New = cast(writesThenSends(0))
	require.Equal(t, []int{1, 2}, deliveredTicks(underFaults(t, cfg)))

	// A message that has waited only for the processor holds up no later one.
	cfg.New = cast(ticking(unit, 2, func(env *sim.Env, k int) {
		if k == 1 {
			sendTick(env, 0)
			persistTick(env, 1)
		} else {
			sendTick(env, 2)
		}
	}))
	require.Equal(t, []sim.Time{at(1), at(2)}, times(underFaults(t, cfg).of(sim.Send)))
}

func TestFullDiskHoldsAFIFOLinkOfALargeWorld(t *testing.T) {
	writer := ticking(2*unit, 1, func(env *sim.Env, k int) {
		persistTick(env, k)
		env.Send(99, k)
	})
	w, err := sim.New(sim.Config{Nodes: 100, FIFO: true, New: cast(writer)})
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(at(1)))
	require.NoError(t, w.Act(sim.FullDisk{Name: "f"}))
	require.NoError(t, w.RunUntil(at(3)))
	require.True(t, w.View().HeldByDisk(0, 99))
	require.False(t, w.View().HeldByDisk(0, 98))
}
