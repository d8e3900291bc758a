package formula_test

import (
	"fmt"

	"lightcone/internal/input/document"
	_ "lightcone/internal/input/formula"
)

// A program that imports package formula can evaluate the formulas in documents.
func Example() {
	attempts := document.Formula{Text: "1/(1-loss)^2"}
	fmt.Println(attempts.Evaluate(map[string]any{"loss": 0.5}))
	// Output: 4 <nil>
}
