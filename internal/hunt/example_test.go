package hunt_test

import (
	"fmt"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
)

// This example runs a scenario with one seed after another until it fails, and then removes the faults that the failure
// does not need.
func Example() {
	s, err := experiments.Catalog().Read("rounds.yaml", []byte(`
protocol: pingpong
nodes: 2
duration: 1s
params: {rounds: 30, retry: 50ms}
network: {latency: 10ms}
faults:
- {kind: pause, node: 0, at: 100ms, for: 10ms}
- {kind: crash, node: 1, at: 300ms, for: 600ms}
- {kind: pause, node: 0, at: 950ms, for: 10ms}
`))
	if err != nil {
		fmt.Println(err)
		return
	}
	found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: 100}).Run()
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, f := range found.Failures {
		small, err := hunt.Shrink(s, f.Seed, f.First.Name, scenario.Execution{})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Printf("seed %d: %s falls with %d of %d faults: %v\n", f.Seed, small.Check, small.Left, small.Of, small.Faults())
	}
	// Output:
	// seed 1: all rounds are played falls with 1 of 3 faults: [300ms crash n1 900ms recover n1]
}
