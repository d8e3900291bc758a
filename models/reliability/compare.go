package reliability

import (
	"fmt"
)

// Paired estimates the mean of a[i] - b[i] with Student's confidence interval. Use it to compare two designs when each
// pair ran under the same faults (common random numbers). Effects common to both cancel, so the interval is much
// narrower than that of independent runs. The pairs must be independent of each other.
func Paired(a, b []float64, level float64) Estimate {
	checkPairs("Paired", a, b)
	var t Tally
	for i := range a {
		t.Add(a[i] - b[i])
	}
	e := t.Student(level)
	e.Method = "paired difference"
	return e
}

func checkPairs(where string, a, b []float64) {
	if len(a) != len(b) {
		panic(fmt.Sprintf("reliability: %s: %d and %d numbers, want pairs", where, len(a), len(b)))
	}
}
