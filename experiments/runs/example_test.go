package runs_test

import (
	"fmt"

	"lightcone/experiments/runs"
)

// This example compares two designs on the same seeds.
func Example() {
	t := &runs.Table{
		Factors:  []runs.Factor{{Name: "design", Levels: []runs.Level{{Label: "old"}, {Label: "new"}}}},
		Points:   [][]int{{0}, {1}},
		Measures: []runs.Measure{{Name: "latency", Unit: "ms"}},
	}
	for point, latencies := range [][]float64{{10, 20, 30}, {9, 18, 27}} {
		for seed, ms := range latencies {
			t.Rows = append(t.Rows, runs.Row{Point: point, Seed: uint64(seed), Verdict: "pass", Values: []float64{ms}})
		}
	}
	m, err := t.Measure("latency")
	if err != nil {
		fmt.Println(err)
		return
	}
	d := t.Difference(m, 0, 1)
	fmt.Printf("old: %.0f ms; new: %+.0f ms, over %d pairs\n", t.Cell(0, m).Mean.Value, d.Value, d.N)
	// Output: old: 20 ms; new: -2 ms, over 3 pairs
}
