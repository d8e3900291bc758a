package dist_test

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// This example models a round trip as 20 ms of propagation plus some queueing.
func Example() {
	delay, err := dist.Parse("gamma(mean=4ms, shape=2) + 20ms", dist.Durations)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("mean:", time.Duration(dist.Mean(delay)))

	const n = 100_000
	r := sim.NewRand(1)
	var total time.Duration
	for range n {
		total += dist.Duration(delay, &r)
	}
	fmt.Println("measured:", (total / n).Round(100*time.Microsecond))
	// Output:
	// mean: 24ms
	// measured: 24ms
}

// A ParseError gives the position of the problem in the text.
func ExampleParse_error() {
	const text = "gamma(mean=-4ms, shpe=2)"
	_, err := dist.Parse(text, dist.Durations)
	var at *dist.ParseError
	if errors.As(err, &at) {
		fmt.Println(text)
		fmt.Println(strings.Repeat(" ", at.Offset) + "^ got " + at.Got + ", want " + at.Want)
	}
	// Output:
	// gamma(mean=-4ms, shpe=2)
	//                  ^ got "shpe", want a parameter (mean, shape), the nearest is shape
}

func ExampleFormat() {
	distribution := dist.Shifted{Of: dist.Exponential{Mean: 1.5 * sim.Microsecond}, By: 2 * sim.Millisecond}
	fmt.Println(dist.Format(distribution, dist.Durations))
	fmt.Println(distribution)
	// Output:
	// exponential(mean=1.5us) + 2ms
	// exponential(mean=1500) + 2e+06
}
