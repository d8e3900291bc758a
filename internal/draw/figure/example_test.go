package figure_test

import (
	"bytes"
	"fmt"

	"lightcone/internal/draw/figure"
)

// This example draws measured points and their confidence intervals as SVG.
func Example() {
	measured := []figure.Estimate{{X: 0, Y: 1, Low: 1, High: 1}, {X: 0.5, Y: 4.1, Low: 3.9, High: 4.3}}
	f := &figure.Figure{
		Title:  "Attempts until an answer",
		X:      figure.Axis{Label: "probability that a message is lost"},
		Y:      figure.Axis{Label: "attempts"},
		Layers: []figure.Layer{figure.Points{Name: "simulated", Data: measured}},
	}
	svg, err := f.SVG()
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(bytes.Contains(svg, []byte("<svg")))
	// Output: true
}
