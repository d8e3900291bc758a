package sweep

import (
	"math"
	"slices"

	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// SpreadText formats the range of runs that fall into distinct groups, for a cell of a table.
func SpreadText(s runs.Spread, unit document.Unit) string {
	const digits = 3
	end := func(value float64) string {
		return unit.Number(new(readable.Round(value*unit.Scale, digits) / unit.Scale))
	}
	return "runs " + end(s.Low) + ".." + end(s.High)
}

// grouped returns the points whose runs fall into distinct groups.
func (t *telling) grouped() []int {
	return t.where(func(p int) bool { return t.w.Table.Spread(p, t.metric) != nil })
}

// groups returns a sentence on the point whose groups of runs are furthest apart, or nil if no point has groups.
func (t *telling) groups() []string {
	points := t.grouped()
	if len(points) == 0 {
		return nil
	}
	var widest runs.Spread
	var at int
	for _, p := range points {
		if s := t.w.Table.Spread(p, t.metric); s.High-s.Low > widest.High-widest.Low {
			widest = *s
			at = p
		}
	}
	ofRun := func(value float64) string {
		return t.Value(runs.Estimate{Value: value, Low: math.NaN(), High: math.NaN()})
	}
	text := "the runs fall into distinct groups, from " + ofRun(widest.Low) + " to " + ofRun(widest.High)
	if settings := t.settings(at, -1); settings != "" {
		text += " with " + settings
	}
	if len(points) > 1 {
		text += ", and also at " + prose.Count(len(points)-1, "other point")
	}
	return []string{text}
}

// leaderAdvice names the key that removes the likeliest cause of groups in some metrics. It returns nil unless a point with groups
// could take that key.
func (w *Swept) leaderAdvice(metrics []int) []string {
	electsInAnySite := func(point int) bool {
		at, err := w.Sweep.cache.get(w.Sweep, point)
		return err == nil && at.ElectsInAnySite()
	}
	for _, m := range metrics {
		if slices.ContainsFunc(w.telling(m).grouped(), electsInAnySite) {
			return []string{"Each run may elect its leader in another site; to choose the site, set the key leader."}
		}
	}
	return nil
}
