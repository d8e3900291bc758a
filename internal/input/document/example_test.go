package document_test

import (
	"fmt"
	"time"

	"lightcone/internal/input/document"
)

// This example reads a document into a struct. All problems are reported at once, each with its position.
func Example() {
	root, problems := document.Parse("store.yaml", []byte("timeout: 2 min\nretry: often\nloss: 150%\n"))
	var store struct {
		Timeout document.Duration    `yaml:"timeout"`
		Retry   document.Duration    `yaml:"retry"`
		Loss    document.Probability `yaml:"loss"`
	}
	d := &document.Decoder{Problems: problems}
	d.Into(root, &store, "$")
	fmt.Println(time.Duration(store.Timeout))
	fmt.Println(d.Problems.Sorted())
	// Output:
	// 2m0s
	// store.yaml:2:8: $.retry: got "often", want a duration with a unit (ns, us, ms, s, min, h or d), such as 150ms
	//     retry: often
	//            ^
	// store.yaml:3:7: $.loss: got "150%", want a probability from 0 to 1
	//     loss: 150%
	//           ^
}
