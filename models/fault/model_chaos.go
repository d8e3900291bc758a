package fault

import (
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Chaos returns a general-purpose fault model for the given nodes, or for all nodes if nodes is nil. It injects about
// ten faults before the time until, and has healed all of them by then. Each lasts a tenth of that time on average.
//
// The faults are crashes, pauses, partitions in one or both directions, lost messages, disks that are 50 times slower,
// and clocks that drift by 1 %. Each seed uses a random subset of these kinds. Any number of nodes may be faulty at
// once; set Budget on the result to limit that. In a world with one node, the network faults are left out.
func Chaos(until time.Duration, nodes []sim.NodeID) Model {
	const expectedFaults = 10
	mean := dist.Exponential{Mean: float64(until) / expectedFaults}
	return Model{Until: sim.Time(until), Laws: []Law{Mix{
		Name:     "chaos",
		Nodes:    nodes,
		Up:       mean,
		Down:     mean,
		Swarm:    true,
		fitting:  true,
		slowOnce: true,
		Group:    max(len(nodes)/2, 1),
		Kinds: []Share{
			{Kind: Crash, Weight: 3},
			{Kind: Pause},
			{Kind: Isolate, Weight: 2},
			{Kind: Mute},
			{Kind: Deafen},
			{Kind: OmitSend, Degree: Degree{P: 0.3}},
			{Kind: DiskSlow, Degree: Degree{Factor: 50}},
			{Kind: Drift, Weight: 0.5, Degree: Degree{PPM: 10_000}},
			{Kind: Drift, Weight: 0.5, Degree: Degree{PPM: -10_000}},
		},
	}}}
}
