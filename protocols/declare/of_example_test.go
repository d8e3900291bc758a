package declare_test

import (
	"fmt"
	"log"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/protocols/pingpong"
	"lightcone/sim"
)

// Once a protocol is declared, a scenario can use it by name and set its parameters.
func ExampleOf() {
	type params struct {
		Rounds int           `yaml:"rounds" jsonschema:"description=number of rounds to play"`
		Retry  time.Duration `yaml:"retry" jsonschema:"description=how long to wait for a reply"`
	}
	build := func(p params, nodes int) (declare.Instance, error) {
		rounds := declare.Counter("rounds", "rounds", func(p *pingpong.Process) int { return p.Round })
		return rounds.Of(declare.Instance{
			New:        func(sim.NodeID) sim.Process { return &pingpong.Process{Rounds: p.Rounds, Retry: p.Retry} },
			Properties: pingpong.Properties(),
			Assumes:    declare.Benign(),
		}), declare.AtLeast("rally", 2, nodes)
	}
	defaults := params{Rounds: 10, Retry: 100 * time.Millisecond}
	rally := declare.Of(defaults, build, declare.Protocol{Name: "rally", About: "Two nodes play ping-pong"})

	outcome := runScenario(rally, "{protocol: rally, nodes: 2, duration: 1s, params: {rounds: 3}}")
	fmt.Println(outcome.Verdict())
	for _, m := range outcome.Measures {
		fmt.Println(m.Name, m.Value)
	}
	// Output:
	// pass
	// rounds 3
}

// runScenario runs a scenario with seed 1, as lightcone run does.
func runScenario(p declare.Protocol, text string) *scenario.Outcome {
	catalog, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	if err != nil {
		log.Fatal(err)
	}
	s, err := catalog.Read("scenario.yaml", []byte(text))
	if err != nil {
		log.Fatal(err)
	}
	plan, err := s.Plan(1)
	if err != nil {
		log.Fatal(err)
	}
	outcome, err := plan.Execute(scenario.Execution{})
	if err != nil {
		log.Fatal(err)
	}
	return outcome
}
