// Package figure renders the figures of package chart as SVG, PNG and PDF, in one style, using gonum/plot.
//
//	f := &figure.Figure{
//	    Title:   "Attempts until an answer",
//	    Caption: "1000 rounds per point; error bars: 95% confidence intervals",
//	    X:       figure.Axis{Label: "probability that a message is lost"},
//	    Y:       figure.Axis{Label: "attempts"},
//	    Layers: []figure.Layer{
//	        figure.Points{Name: "simulated", Data: measured},
//	        figure.Curve{Name: "simulated", Form: "1/(1-p)²", Data: exact},
//	    },
//	}
//	svg, err := f.SVG()
//
// The same figure always renders to the same bytes.
//
// # Layers
//
// The layers are Line (with a band), Points (with error bars), Curve (a closed form), Rule (a straight line), Steps,
// CDF (or its complement), Histogram, Bars, Box, Violin, Heat, Dots (many small points), Rug (marks along the top) and
// Lanes (when each node was up, down or the leader). A figure has one or more panels, which share the legend.
//
// # Style
//
// Layers with the same Name form one series and look alike. There are eight series styles. Each combines a color from
// Okabe and Ito's palette with its own glyph, dashes and hatching, so a figure is readable without color. The legend is
// above the panels and never covers data. A figure is 14 cm wide, and its smallest text is still 6 pt when the figure
// is scaled to an 8.5 cm column. The caption should state the sample size and what the intervals are.
//
// # Errors
//
// No data is dropped silently. These are errors, and all are reported at once: a layer without data, a NaN, a value at
// or below zero on a logarithmic axis, an interval that does not contain its value, an unknown category, and an axis
// without a label. An interval may extend below a logarithmic axis, in which case it is drawn to the edge without a
// cap.
package figure
