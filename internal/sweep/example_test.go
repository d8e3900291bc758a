package sweep_test

import (
	"context"
	"fmt"
	"os"

	"lightcone/experiments/scenario"
	_ "lightcone/internal/input/formula" // evaluates the expectation
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
	"lightcone/protocols"
)

// This example runs a sweep at every point of its grid, and checks its expectations.
func Example() {
	catalog, err := scenario.NewCatalog(protocols.Catalog(), nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	s, err := catalog.Read("attempts.yaml", []byte(`
about: How many attempts does an answer take?
protocol: pingpong
nodes: 2
params: {rounds: 200, retry: 100ms}
network: {latency: 20ms}
seeds: 20
vary: {network.loss: [0, 0.1, 0.3]}
expect: [{measure: pings per round, value: 1/(1-loss)^2}]
`))
	if err != nil {
		fmt.Println(err)
		return
	}
	w, err := sweep.Of(s, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	dir, err := os.MkdirTemp("", "attempts")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer os.RemoveAll(dir)
	records, err := batch.Run(context.Background(), dir, w.Task(), batch.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	swept, err := w.Results(records)
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, e := range swept.Expectations {
		fmt.Printf("%s: expected %.2f, %s\n", w.Point(e.Point).Label, e.Expected, e.Finding())
	}
	// Output:
	// network.loss=0: expected 1.00, agrees
	// network.loss=0.1: expected 1.23, agrees
	// network.loss=0.3: expected 2.04, agrees
}
