package experiments_test

import (
	"fmt"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
)

// This example opens a study by name, overrides a setting, and runs it once.
func Example() {
	s, study, err := experiments.Catalog().Open("pingpong-loss", "network.loss=0", "params.rounds=3")
	if err != nil {
		fmt.Println(err)
		return
	}
	p, err := s.Plan(1)
	if err != nil {
		fmt.Println(err)
		return
	}
	o, err := p.Execute(scenario.Execution{Study: study})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, v := range o.Verdicts {
		fmt.Println(v.Verdict, v.Name)
	}
	for _, m := range o.Measures {
		fmt.Println(m.Value, m.Name)
	}
	// Output:
	// pass every round was asked for
	// pass all rounds are played
	// 3 rounds
	// 1 pings per round
}
