package availability_test

import (
	"fmt"
	"math"

	"lightcone/internal/availability"
)

// This example has two servers behind a switch. One of the servers must be up.
func Example() {
	d, err := availability.DiagramText{Text: "series(switch=0.999, parallel(a=0.95, b=0.95))"}.Parse()
	if err != nil {
		fmt.Println(err)
		return
	}
	r, err := availability.Query{Target: math.NaN()}.Evaluate("shop", d)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Printf("%s is up for %.5f of the time, and fails with any of %v\n", r.Name, r.Availability, r.SinglePoints)
	// Output:
	// shop is up for 0.99650 of the time, and fails with any of [switch]
}
