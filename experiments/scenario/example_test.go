package scenario_test

import (
	"fmt"
	"log"

	"lightcone/experiments/scenario"
	"lightcone/protocols"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// This example reads a scenario through a catalog, binds it to a seed, and runs it.
func Example() {
	catalog, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	s, err := catalog.Read("elect.yaml", []byte(`
protocol: raft
nodes: 5
duration: 10s
network: {latency: "uniform(5ms, 15ms)"}
faults:
- {kind: crash, node: leader, at: 4s, for: 2s}
`), "network.loss=0.01")
	if err != nil {
		fmt.Println(err)
		return
	}
	p, err := s.Plan(1)
	if err != nil {
		fmt.Println(err)
		return
	}
	o, err := p.Execute(scenario.Execution{})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Print(p.Faults)
	fmt.Println(o.Verdict())
	// Output:
	// 4s crash leader for 2s
	// pass
}

// Every problem is reported with its position.
func ExampleCatalog_Read() {
	catalog, err := scenario.NewCatalog(protocols.Catalog(), nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	_, err = catalog.Read("hello.yaml", []byte(`protocol: pingpong
nodes: 2
duration: 10
network: {los: 0.1}
`))
	fmt.Println(err)
	// Output:
	// hello.yaml:3:11: $.duration: got 10, a number without a unit, want a duration with a unit (ns, us, ms, s, min, h or d), such as 150ms
	//     duration: 10
	//               ^
	// hello.yaml:4:11: $.network.los: got the unknown key los, want one of bandwidth, bursts, corrupt, drop, duplicate, duplicate-types, fifo, jitter, latency, loss, matrix, queue, reorder, timing; nearest is loss
	//     network: {los: 0.1}
	//               ^
}

// This example adds an observer to every run of a catalog.
func ExampleCatalog_Intercept() {
	catalog, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
	if err != nil {
		log.Fatal(err)
	}
	catalog.Intercept(func(p *scenario.Plan, execute func(sim.Observer)) {
		execute(sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Crashed {
				fmt.Printf("seed %d: %v crashed at %v\n", p.Seed, e.Node, e.Time)
			}
		}))
	})

	s, err := catalog.Read("crash.yaml", []byte(`
protocol: raft
nodes: 3
duration: 2s
faults: [{kind: crash, node: 2, at: 1s}]
`))
	if err != nil {
		log.Fatal(err)
	}
	p, err := s.Plan(7)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := p.Execute(scenario.Execution{}); err != nil {
		log.Fatal(err)
	}
	// Output: seed 7: n2 crashed at 1s
}
