package etcdraft_test

import (
	"fmt"

	"lightcone/protocols/consensus"
	"lightcone/protocols/etcdraft"
	"lightcone/sim"
)

// Three etcd Raft servers elect a leader. It crashes, and the others elect a new one.
func Example() {
	cfg := etcdraft.Config{Servers: 3}
	world, err := sim.New(sim.Config{
		Seed:       1,
		Nodes:      3,
		New:        func(id sim.NodeID) sim.Process { return etcdraft.New(id, cfg) },
		Properties: consensus.Properties(3),
	})
	if err != nil {
		panic(err)
	}
	leader := func() (sim.NodeID, *etcdraft.Process) {
		for id := range sim.NodeID(3) {
			if p, ok := world.View().Process(id).(*etcdraft.Process); ok && p.Leader() {
				return id, p
			}
		}
		return sim.Nobody, nil
	}
	for _, until := range []sim.Time{sim.Second, 2 * sim.Second} {
		if err := world.RunUntil(until); err != nil {
			panic(err)
		}
		id, p := leader()
		fmt.Println("after", until, "the leader of term", p.Term(), "has committed", p.Committed(), "entries")
		if err := world.Act(sim.Crash{Node: id}); err != nil {
			panic(err)
		}
	}
	// Output:
	// after 1s the leader of term 1 has committed 1 entries
	// after 2s the leader of term 2 has committed 2 entries
}
