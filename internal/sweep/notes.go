package sweep

import (
	"fmt"
	"strings"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
	"lightcone/sim/measure"
)

// warmUpNotes returns a note on the points at which latency is still rising after the warm-up.
func (w *Swept) warmUpNotes() []caveats.Note {
	var first string
	points := 0
	for p := range w.Table.Points {
		early, later, rising := stillRising(w.startups[p])
		if !rising {
			continue
		}
		points++
		if points == 1 {
			first = strings.TrimSpace(fmt.Sprintf("from %s ms to %s ms %s", report.Number(readable.Round(early, 3)), report.Number(readable.Round(later, 3)), w.at(p)))
		}
	}
	if points == 0 {
		return nil
	}
	if points > 1 {
		first += ", and at " + document.Counting(points-1, "other point")
	}
	return []caveats.Note{caveats.New(caveats.Ordinary, "Mean latency is still rising after the warm-up ("+first+")").
		More(", so the confidence intervals describe runs of this length, not a steady state.").
		More(" If the load is constant and below capacity, raise warm-up.")}
}

// at names a point in a sentence; it is empty if nothing is varied.
func (w *Swept) at(point int) string {
	if label := w.Sweep.Point(point).Label; label != "" {
		return "at " + label
	}
	return ""
}

// unpooled returns a note that lists the percentiles computed by averaging per-run percentiles instead of pooling the
// samples, if there are any.
func unpooled(t *runs.Table) []caveats.Note {
	var names []string
	for m, metric := range t.Measures {
		for p := range t.Points {
			if t.Kind(m) == measure.KindPercentile && !t.Pooled(p, m) && len(t.Values(p, m)) > 1 {
				names = append(names, runs.MetricLabel(metric.Name))
				break
			}
		}
	}
	if names == nil {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Ordinary, "These are means of each run's own percentile, which can be far from the percentile of all samples").
		More(": " + strings.Join(names, "; ") + ".").
		More(" The runs have no histograms, which versions before 0.3.0 did not keep; run the sweep again to pool them.")}
}

// olderRuns returns warnings about runs in the sweep that were executed by an earlier version of lightcone.
func (w *Swept) olderRuns() (notes []caveats.Note) {
	if w.older > 0 && w.older < len(w.Table.Rows) {
		text := fmt.Sprintf("An earlier version made %d of %s, and may have measured differently", w.older, document.Counting(len(w.Table.Rows), "run"))
		notes = append(notes, caveats.New(caveats.Ordinary, text).More(": delete its shards and run them again."))
	}
	notes = append(notes, unpooled(w.Table)...)
	if w.older > 0 && w.older == len(w.Table.Rows) {
		notes = append(notes, caveats.New(caveats.Ordinary, "An earlier version made these runs.").
			More(" The changelog says which results to measure again."))
	}
	return notes
}
