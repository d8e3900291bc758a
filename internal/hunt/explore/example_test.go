package explore_test

import (
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/explore"
	"lightcone/protocols/declare"
	"lightcone/protocols/generals"
)

// Three generals cannot tolerate one liar.
func Example() {
	catalog, err := scenario.NewCatalog([]declare.Protocol{generals.Protocol()}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	s, _, err := catalog.Open("../../../experiments/examples/generals.yaml")
	if err != nil {
		fmt.Println(err)
		return
	}
	settings := explore.SettingsOf(s)
	settings.Budget.Liars = 1
	w, err := explore.New(s, settings)
	if err != nil {
		fmt.Println(err)
		return
	}
	found, err := w.Explore(explore.Bounds{}, nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(found.Verdict)
	// Output: violation
}
