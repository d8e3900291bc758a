package sweepspec_test

import (
	"fmt"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
)

// The grid is the product of the factors, and the first factor varies slowest.
func Example() {
	root, problems := document.Parse("vary.yaml", []byte("network.loss: [0, 0.1]\nnodes: {from: 3, to: 7, step: 2}\n"))
	var vary sweepspec.Vary
	d := &document.Decoder{Problems: problems}
	d.Into(root, &vary, "$")
	if err := d.Problems.Sorted(); err != nil {
		fmt.Println(err)
		return
	}
	for i := range int(vary.Size()) {
		fmt.Println(vary.Point(i).Label)
	}
	// Output:
	// network.loss=0, nodes=3
	// network.loss=0, nodes=5
	// network.loss=0, nodes=7
	// network.loss=0.1, nodes=3
	// network.loss=0.1, nodes=5
	// network.loss=0.1, nodes=7
}
