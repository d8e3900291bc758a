package figure

import "lightcone/internal/draw/chart"

// Aliases for the types of package chart.
type (
	Figure     = chart.Figure
	Panel      = chart.Panel
	Axis       = chart.Axis
	Tick       = chart.Tick
	Layer      = chart.Layer
	XY         = chart.XY
	Estimate   = chart.Estimate
	EstimateXY = chart.EstimateXY
	Sample     = chart.Sample
	Points     = chart.Points
	Curve      = chart.Curve
	Rule       = chart.Rule
	Steps      = chart.Steps
	CDF        = chart.CDF
	Bars       = chart.Bars
	Heat       = chart.Heat
	Cell       = chart.Cell
	Span       = chart.Span
	State      = chart.State
	Bands      = chart.Bands
	Band       = chart.Band
	Note       = chart.Note
)

// The states of a Span.
const (
	Up      = chart.Up
	Paused  = chart.Paused
	Serving = chart.Serving
	Leading = chart.Leading
	Down    = chart.Down
	Outage  = chart.Outage
)

// Number formats a number the way axes do (0.001, 1e-5, 2.5e7), without floating-point noise.
func Number(v float64) string { return chart.Number(v) }
