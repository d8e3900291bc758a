package chart_test

import (
	"fmt"

	"lightcone/internal/draw/chart"
)

// A figure is data. Only a program that imports package figure can draw.
func Example() {
	measured := []chart.Estimate{{X: 0, Y: 1, Low: 1, High: 1}, {X: 0.5, Y: 4.1, Low: 3.9, High: 4.3}}
	f := &chart.Figure{
		Title:  "Attempts until an answer",
		X:      chart.Axis{Label: "probability that a message is lost"},
		Y:      chart.Axis{Label: "attempts"},
		Layers: []chart.Layer{chart.Points{Name: "simulated", Data: measured}},
	}
	fmt.Println(f.Title)
	fmt.Println("can be drawn:", chart.Drawn())
	// Output:
	// Attempts until an answer
	// can be drawn: false
}
