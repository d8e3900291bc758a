package declare_test

import (
	"fmt"

	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// If a ratio is declared to be a share, a sweep keeps its confidence interval between 0 and 1.
func ExampleMeasure_As() {
	m := declare.Ratio("commits on the fast path", "of commits", 45, 50).As(measure.KindShare)
	fmt.Println(m.Value, m.Kind)
	// Output: 0.9 share
}

// The arguments of Benign are the failures that a protocol does not tolerate.
func ExampleBenign() {
	needsReliableLinks := declare.Benign(declare.Loss)
	fmt.Println(needsReliableLinks.Excludes&declare.Loss != 0)
	// Output: true
}
