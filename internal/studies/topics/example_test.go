package topics_test

import (
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies/topics"
	"lightcone/protocols/declare"
	"lightcone/protocols/pingpong"
)

// The first topic lists a catalog's protocols.
func Example() {
	catalog, err := scenario.NewCatalog([]declare.Protocol{pingpong.Protocol()}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	first := topics.Of(catalog)[0]
	fmt.Println(first.Name, first.Items[0].Name)
	// Output: protocols pingpong
}
