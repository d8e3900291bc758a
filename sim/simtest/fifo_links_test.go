package simtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
	"lightcone/sim"
)

// numbersTo returns three nodes, of which n0 sends rising numbers of two types to one receiver.
func numbersTo(receiver sim.NodeID) sim.Config {
	return probeConfig(3, probeNode{
		init: probeTick,
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			if env.ID() == 0 {
				now := int(env.Elapsed())
				env.Send(receiver, now)
				env.Send(receiver, uint(now+1))
				probeTick(p, env)
			}
		},
		receive: func(p *probeNode, _ *sim.Env, _ sim.NodeID, m sim.Message) {
			number, isFirst := m.(int)
			if !isFirst {
				number = int(m.(uint))
			}
			p.bad = number < p.count
			p.count = number
		},
	}, probeSound())
}

func TestHuntKeepsTheOrderOfOwnMessages(t *testing.T) {
	cfg := numbersTo(0)
	cfg.Shuffle = true
	o := HuntOptions{NoCrashes: true, NoDuplicates: true, BoundedClocks: true}
	require.True(t, someSeedFails(t, seedsToFail, cfg, o))

	byNetwork := cfg
	byNetwork.Network = &network.FIFO{Inner: network.LAN()}
	require.False(t, someSeedFails(t, seedsToPass(), byNetwork, o))

	o.FIFOLinks = true
	require.False(t, someSeedFails(t, seedsToPass(), cfg, o))
}

func TestHuntKeepsTheOrderOfOneLink(t *testing.T) {
	fails := func(seeds uint64, receiver sim.NodeID) bool {
		cfg := numbersTo(receiver)
		ordered := network.Link{From: 0, To: 1, Network: &network.FIFO{Inner: sim.ConstantDelay(1000)}}
		cfg.Network = &network.PerLink{Default: sim.ConstantDelay(1000), Links: []network.Link{ordered}}
		return someSeedFails(t, seeds, cfg, HuntOptions{NoCrashes: true, NoDuplicates: true, BoundedClocks: true})
	}
	require.False(t, fails(seedsToPass(), 1))
	require.True(t, fails(seedsToFail, 2))
}
