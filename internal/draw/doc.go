// Package draw groups the helpers for pictures: safe SVG, block diagrams, the choice of a time window, and the replacement for a
// picture that cannot be drawn. Space-time diagrams belong in sim/trace, and plots in internal/draw/figure.
//
// They may import sim, search/pool and the group text.
package draw
