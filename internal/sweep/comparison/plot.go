package comparison

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/figure"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
)

// Plot draws a plot of a sweep's results, including the expected values.
func (r *Results) Plot(p sweepspec.PlotSpec) (*figure.Figure, error) {
	if r.Sweep == nil {
		return nil, fmt.Errorf("experiments: %s holds one run, want the results of a sweep", r.Dir)
	}
	name := filepath.Join(r.Dir, "summary.json")
	data, err := os.ReadFile(name)
	var sum sweep.Summary
	if err == nil {
		err = json.Unmarshal(data, &sum)
	}
	if err != nil {
		return nil, fmt.Errorf("experiments: %s is not a sweep's summary: %w", name, err)
	}
	expected, err := r.expectations(&sum)
	if err != nil {
		return nil, fmt.Errorf("experiments: %s: %w", name, err)
	}
	return sweep.Plot(p, r.Sweep, expected, caveats.Stored(sum.ClassifiedNotes, sum.Notes))
}

// expectations returns the expectations of a summary. It sets only the fields that a plot needs: Point, Measure,
// Statistic, Bound, Expected and Source.
func (r *Results) expectations(sum *sweep.Summary) ([]sweepspec.Expectation, error) {
	points := map[string]int{}
	for i, levels := range r.Sweep.Points {
		var labels []string // as in sweepspec.Point.Label
		for f, level := range levels {
			labels = append(labels, r.Sweep.Factors[f].Name+"="+r.Sweep.Factors[f].Levels[level].Label)
		}
		points[strings.Join(labels, ", ")] = i
	}
	var list []sweepspec.Expectation
	for _, e := range sum.Expectations {
		point, ok := points[e.Point]
		if !ok {
			return nil, fmt.Errorf("an expectation refers to the point %q, want a point in runs.csv", e.Point)
		}
		bound, err := parseBound(e.Bound)
		if err != nil {
			return nil, err
		}
		if e.Expected != nil {
			list = append(list, sweepspec.Expectation{Point: point, Measure: e.Measure, Statistic: e.Statistic, Bound: bound, Expected: *e.Expected, Source: e.Source})
		}
	}
	return list, nil
}

// parseBound is the inverse of sweepspec.Bound.String.
func parseBound(s string) (sweepspec.Bound, error) {
	for _, b := range []sweepspec.Bound{sweepspec.Exactly, sweepspec.AtMost, sweepspec.AtLeast} {
		if s == b.String() {
			return b, nil
		}
	}
	return 0, fmt.Errorf("bound is %q, want %q, %q or nothing", s, sweepspec.AtMost.String(), sweepspec.AtLeast.String())
}
