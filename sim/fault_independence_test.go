package sim_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestConditionsOfOneNameAreIndependent(t *testing.T) {
	const n = 2000
	tolerance := 4 * math.Sqrt(n*0.25*0.75)
	for _, half := range []sim.Action{sim.Disturb{Name: "storm", Loss: 0.5}, sim.OmitSends{P: 0.5}, sim.OmitReceives{Node: 1, P: 0.5}} {
		rec := underFaults(t, sim.Config{New: cast(ticking(unit, n, sendTick))}, after(0, half), after(0, half))
		require.InDelta(t, n/4, len(rec.of(sim.Deliver)), tolerance, "%v", half)
	}

	writer := ticking(unit, n, func(env *sim.Env, k int) { env.Persist(time.Duration(k).String(), k) })
	half := after(0, sim.LoseWrites{P: 0.5})
	rec := underFaults(t, sim.Config{New: cast(writer)}, half, half, after(n+1, sim.Crash{}))
	require.InDelta(t, n*3/4, len(rec.of(sim.WriteLost)), tolerance)
}

func TestConditionIgnoresANamesakeOnOtherLinks(t *testing.T) {
	cfg := sim.Config{New: cast(ticking(unit, 100, sendTick))}
	own := after(0, sim.Disturb{Name: "storm", Loss: 0.5})
	reverse := after(0, sim.Disturb{Name: "storm", From: []sim.NodeID{1}, OneWay: true, Loss: 0.5})
	require.Equal(t, deliveredTicks(underFaults(t, cfg, own)), deliveredTicks(underFaults(t, cfg, reverse, own)))
}

func TestLiarIgnoresTheLiesOfOtherNodes(t *testing.T) {
	delaying := teller(func(p *sim.Packet, r *sim.Rand) []sim.Told {
		return []sim.Told{{Message: p.Message, After: r.Duration(0, time.Second)}}
	})
	cfg := sim.Config{New: cast(ticking(unit, 3, sendTick)), Liars: map[string]sim.Liar{"delay": delaying}}
	arrivals := func(faults ...sim.At) []sim.Time { return times(underFaults(t, cfg, faults...).of(sim.Deliver)) }
	own := after(0, sim.Lie{Name: "a", How: "delay"})
	other := after(0, sim.Lie{Name: "b", Node: 1, How: "delay"})
	require.Equal(t, arrivals(own), arrivals(own, other))
	require.Equal(t, arrivals(own), arrivals(other, own))
}

// unitPerByte is a network on which a message takes one unit for each of its bytes.
type unitPerByte struct{}

func (unitPerByte) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: time.Duration(p.Size()) * unit})
}

func TestLiarKeepsTheSizeOfWords(t *testing.T) {
	honest := teller(func(p *sim.Packet, _ *sim.Rand) []sim.Told { return []sim.Told{{Message: p.Message}} })
	sender := ticking(unit, 1, func(env *sim.Env, _ int) { env.SendWords(1, sim.Words{}) })
	cfg := sim.Config{New: cast(sender), Network: unitPerByte{}, Liars: map[string]sim.Liar{"honest": honest}}
	rec := underFaults(t, cfg, after(0, sim.Lie{How: "honest"}))
	require.Equal(t, []sim.Time{at(1 + 3*8)}, times(rec.of(sim.Deliver)))
}

func TestBlockDropsAMessageThatAHoldCoversToo(t *testing.T) {
	hold := after(0, sim.Hold{Name: "hold"})
	block := after(0, sim.Block{Name: "block"})
	for _, faults := range [][]sim.At{{hold, block}, {block, hold}} {
		faults = append(faults, after(15, sim.Heal{Name: "block"}), after(25, sim.Heal{Name: "hold"}))
		rec := underFaults(t, sim.Config{New: cast(ticking(10*unit, 2, sendTick))}, faults...)
		require.Equal(t, []int{2}, deliveredTicks(rec))
	}
}

func TestShuffledTimersIgnoreTheTimersOfOtherNodes(t *testing.T) {
	order := func(seed uint64, other sim.Process) (fired []any) {
		p := acts{
			init: func(env *sim.Env) {
				for k := range 4 {
					env.After(unit, k)
				}
			},
			timeout: func(_ *sim.Env, tag any) { fired = append(fired, tag) },
		}
		run(t, sim.Config{Seed: seed, Nodes: 2, New: cast(other, p), Shuffle: true})
		return fired
	}
	for seed := range uint64(10) {
		require.Equal(t, order(seed, acts{}), order(seed, ticking(unit, 1, persistTick)))
	}
}
