package result_test

import (
	"fmt"
	"math"

	"lightcone/experiments/result"
)

// This example compares a measured value with a formula's prediction.
func Example() {
	m := result.SampleMean("attempts", "", []float64{1, 1, 2, 1, 1, 3, 1, 1, 1, 2})
	m.Expected = 1 / (1 - 0.3)
	agrees := result.Agree(m) == result.Agrees
	v := result.VerdictBy("attempts are as expected", agrees, "%.1f, expected %.2f", m.Value, m.Expected)
	fmt.Println(v.Verdict, v.Name+":", v.Detail)
	// Output:
	// pass attempts are as expected: 1.4, expected 1.43
}

// A table shows only the digits that the confidence interval supports.
func ExampleCells() {
	m := result.Measure{Name: "latency", Unit: "ms", Value: 3.1686, Low: 2.0062, High: 4.9703, Expected: math.NaN()}
	value, interval, _ := result.Cells(m)
	fmt.Printf("%s (%s)\n", value, interval)
	// Output: 3.2 (2.0 .. 5.0)
}
