package comparison_test

import (
	"fmt"
	"os"
	"path/filepath"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/sweep/comparison"
)

// Two runs are written to directories, read back, and compared.
func Example() {
	dir, err := os.MkdirTemp("", "comparison")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(dir)
	before, err := made(filepath.Join(dir, "before"), "params.rounds=10")
	if err != nil {
		fmt.Println(err)
		return
	}
	after, err := made(filepath.Join(dir, "after"), "params.rounds=10", "duration=100ms")
	if err != nil {
		fmt.Println(err)
		return
	}
	c, err := comparison.Compare(before, after, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, s := range c.Settings {
		fmt.Printf("%s: %q, then %q\n", s.Path, s.First, s.Second)
	}
	for _, k := range c.Checks {
		fmt.Printf("%s: %s, then %s\n", k.Name, k.First, k.Second)
	}
	// Output:
	// duration: "", then "100ms"
	// all rounds are played: pass, then liveness
}

// made runs a scenario with overrides, and reads back its results.
func made(dir string, sets ...string) (*comparison.Results, error) {
	s, err := experiments.Catalog().Read("rounds.yaml", []byte("protocol: pingpong\nnodes: 2\nnetwork: {latency: 20ms}\n"), sets...)
	if err != nil {
		return nil, err
	}
	p, err := s.Plan(1)
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(scenario.Execution{Record: true})
	if err != nil {
		return nil, err
	}
	files, err := o.ResultFiles()
	if err != nil {
		return nil, err
	}
	if err := result.Save(dir, files); err != nil {
		return nil, err
	}
	return comparison.ReadResults(dir)
}
