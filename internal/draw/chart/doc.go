// Package chart describes plots as data: figures, axes and layers.
//
//	f := &chart.Figure{
//		Title:  "Attempts per response",
//		X:      chart.Axis{Label: "probability that a message is lost"},
//		Y:      chart.Axis{Label: "attempts"},
//		Layers: []chart.Layer{chart.Points{Name: "simulated", Data: measured}},
//	}
//
// Package figure draws them, and documents each layer. It is large because it includes fonts, so a program can draw
// plots only if it imports package figure.
package chart
