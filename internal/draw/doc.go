// Package draw groups the packages that show results: plots, the pages of reports, block diagrams, and safe SVG. Space-time
// diagrams belong in sim/trace, and the interactive page in the group web.
package draw
