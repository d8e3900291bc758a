// Package sweepspec defines the sections vary, seeds, plot and expect of a scenario, which declare a sweep.
//
// [Vary] holds the factors and their levels, whose combinations form the grid; [Vary.Point] returns one combination.
// [Seeds] says how often each point is run, a [PlotSpec] describes a plot, and an [Expect] gives a metric's expected
// value. Package scenario reads these from YAML.
//
// An [Expectation] is an Expect evaluated at one point, together with the measured value. Its [Finding] says whether
// the two agree. This package runs nothing; package sweep does.
package sweepspec
