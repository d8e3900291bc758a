package runs_test

import (
	"fmt"

	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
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

// This example estimates the effect of one factor, averaged over the other.
func ExampleTable_Groups() {
	t := &runs.Table{
		Factors: []runs.Factor{
			{Name: "design", Levels: []runs.Level{{Label: "old"}, {Label: "new"}}},
			{Name: "load", Levels: []runs.Level{{Label: "low"}, {Label: "high"}}},
		},
		Points:   [][]int{{0, 0}, {0, 1}, {1, 0}, {1, 1}},
		Measures: []runs.Measure{{Name: "failover time", Unit: "ms"}},
		Kinds:    []measure.Kind{measure.KindDuration},
	}
	for point, times := range [][]float64{{19, 20, 21}, {38, 40, 42}, {9, 10, 11}, {19, 20, 21}} {
		for seed, ms := range times {
			t.Rows = append(t.Rows, runs.Row{Point: point, Seed: uint64(seed), Verdict: "pass", Values: []float64{ms}})
		}
	}
	oldPoints := []int{0, 1}
	newPoints := []int{2, 3}
	designs := t.Groups(0, [][]int{oldPoints, newPoints})
	d := designs.Difference(0, 1)
	fmt.Printf("old: %.0f ms; new: %.0f ms\n", designs.Mean(0).Value, designs.Mean(1).Value)
	fmt.Printf("lower in %d of %d seeds; significant: %v\n", d.Lower, d.N, d.Significant())
	// Output:
	// old: 30 ms; new: 15 ms
	// lower in 3 of 3 seeds; significant: true
}
