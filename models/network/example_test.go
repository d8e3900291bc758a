package network_test

import (
	"fmt"
	"time"

	"lightcone/models/network"
	"lightcone/protocols/pingpong"
	"lightcone/sim"
)

// This example places three replicas in three AWS regions, adds bursts of loss, and checks which timing model the run
// obeys.
func Example() {
	regions := []string{"eu-central-1", "eu-west-1", "us-east-1"}
	wide, err := network.AWS().Network(regions, network.Jitter{Factor: network.Spread(0.9, 2)})
	if err != nil {
		fmt.Println(err)
		return
	}
	lossy := &network.GilbertElliott{Inner: wide, Loss: 0.01, Burst: 3}
	kept := network.Synchronous{Inner: lossy, Delta: time.Second}

	for _, n := range []sim.Network{kept, lossy} {
		certifier := network.NewCertifier(kept.Claim())
		world, err := sim.New(sim.Config{
			Seed: 1, Nodes: len(regions), Network: n, Observers: []sim.Observer{certifier},
			New: func(sim.NodeID) sim.Process { return &chatter{talkers: 3, rounds: 100, gap: time.Millisecond} },
		})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println("synchronous:", certifier.Err(world.Run().Now) == nil)
	}
	// Output:
	// synchronous: true
	// synchronous: false
}

func ExampleMatrix_RTT() {
	m := network.AWS()
	fmt.Println(m.RTT("eu-central-1", "us-east-1"))
	fmt.Println(m.RTT("eu-central-1", "us-esat-1"))
	// Output:
	// 85.6ms <nil>
	// 0s network: region is "us-esat-1", want one of the 19 regions in the matrix; the nearest is "us-east-1"
}

// A network is a field of sim.Config, and one network can wrap another. Ping-pong needs retries once a LAN loses messages.
func ExampleLoss() {
	for _, n := range []sim.Network{network.LAN(), network.Loss{P: 0.2, Inner: network.LAN()}} {
		world, err := sim.New(sim.Config{
			Seed:    1,
			Nodes:   2,
			New:     func(sim.NodeID) sim.Process { return &pingpong.Process{Rounds: 100, Retry: 50 * sim.Millisecond} },
			Network: n,
		})
		if err != nil {
			fmt.Println(err)
			return
		}
		world.Run()
		p := world.View().Process(0).(*pingpong.Process)
		fmt.Println(p.Round, "rounds took", p.Asked, "pings")
	}
	// Output:
	// 100 rounds took 100 pings
	// 100 rounds took 130 pings
}
