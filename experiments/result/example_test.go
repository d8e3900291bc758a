package result_test

import (
	"fmt"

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
