package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/models/reliability"
)

// pointsWhere returns the points that satisfy a condition.
func (w *Swept) pointsWhere(is func(point int) bool) []int {
	var points []int
	for p := range w.Table.Points {
		if is(p) {
			points = append(points, p)
		}
	}
	return points
}

// where names some points in a sentence, with a leading space. It is empty if they are all the points.
func (w *Swept) where(points []int) string {
	const maxNamed = 3
	if len(points) == len(w.Table.Points) {
		return ""
	}
	if len(points) > maxNamed {
		return fmt.Sprintf(" at %d of the %d points", len(points), len(w.Table.Points))
	}
	var labels []string
	for _, p := range points {
		labels = append(labels, w.Table.Label(p))
	}
	return " at " + strings.Join(labels, " and at ")
}

// atFirst says, with a leading space, that a figure is for the first of several points. It is empty if there is only one.
func (w *Swept) atFirst(points []int) string {
	if len(points) == 1 {
		return ""
	}
	return " " + w.at(points[0])
}

// tails returns sentences on the points at which a mean duration depends on intervals that outlast the runs, given the
// mean at each point.
func (w *Swept) tails(metric int, means []runs.Estimate) []string {
	var sentences []string
	if short := w.pointsWhere(func(p int) bool { return means[p].TooShort }); len(short) > 0 {
		settles, ended := 0.0, 0
		for _, p := range short {
			settles = max(settles, means[p].Settles)
			ended += means[p].Events
		}
		sentences = append(sentences, w.uptimePerOutage(metric, short)...)
		sentences = append(sentences, "The runs are too short to show the mean"+w.where(short)+"; "+longerRuns(settles, ended)+".")
	}
	if unseen := w.pointsWhere(func(p int) bool { return means[p].Above && means[p].Reason == runs.ReasonNoEvent }); len(unseen) > 0 {
		sentences = append(sentences, "No event occurred"+w.where(unseen)+", so the bound there assumes that events come at a constant rate.")
	}
	if assumed := w.pointsWhere(func(p int) bool { return means[p].LightTail }); len(assumed) > 0 && len(w.Table.Points) == 1 {
		sentences = append(sentences, "The upper limit assumes a light tail, since some intervals are about as long as a run.")
	}
	return sentences
}

// uptimePerOutage returns a sentence with the figure that operators commonly call MTTF, for some points whose true mean
// the runs are too short to show.
func (w *Swept) uptimePerOutage(metric int, points []int) []string {
	if w.Table.Measures[metric].Name != result.MTTFName {
		return nil
	}
	var parts []string
	for _, p := range points {
		if c := w.Table.Cell(p, metric); c.Whole >= 1 {
			text := fmt.Sprintf("%s, from %s %s", timeText(c.Part/c.Whole), document.Counting(int(c.Whole), "outage"), w.at(p))
			parts = append(parts, strings.TrimSpace(text))
		}
	}
	if len(parts) == 0 {
		return nil
	}
	return []string{"The uptime per outage is " + strings.Join(prose.Truncated(parts, maxLevels), "; ") + "."}
}

// metricNotes returns the caveats on the leading metrics: the runs without an exact value, and the means without an
// interval.
func (w *Swept) metricNotes() []caveats.Note {
	var notes []caveats.Note
	all := w.pointsWhere(func(int) bool { return true })
	for _, metric := range w.important() {
		t := w.telling(metric)
		if len(t.points) == 0 {
			continue
		}
		name := strings.ToUpper(t.name[:1]) + t.name[1:]
		inFinding := len(all) == 1 && (t.means[0].Above || t.means[0].Partial)
		if phrases := w.Table.Incomplete(all, metric, runs.Mean); len(phrases) > 0 && !inFinding {
			text := name + " " + t.verb("are") + " " + strings.Join(phrases, ", and ") + "."
			if w.Table.Measures[metric].Name == result.MTTRName {
				text = strings.Replace(text, "no such event", "no outage", 1)
			}
			class := caveats.Ordinary
			if w.hasEventlessRuns(metric, t.means) { // leaving such runs out biases nothing
				class = caveats.Routine
			}
			notes = append(notes, caveats.New(class, text).About(caveats.NoInterval))
		}
		if few := t.where(func(p int) bool { return t.means[p].Rare && t.means[p].Events > 0 }); len(few) > 0 {
			notes = append(notes, caveats.New(caveats.Ordinary, name+" "+t.verb("have")+" too few events for a confidence interval"+w.where(few)).
				More("; use more seeds or longer runs.").About(caveats.NoInterval))
		}
		notes = append(notes, t.worstRunNote()...)
		if assumed := t.where(func(p int) bool { return t.means[p].LightTail }); len(assumed) > 0 && len(all) > 1 {
			notes = append(notes, caveats.New(caveats.Ordinary, "The upper limit of "+t.name+" assumes a light tail"+w.where(assumed)+"."))
		}
	}
	return notes
}

// hasEventlessRuns reports whether some runs lack a metric only because they had none of the events that it describes.
// means has the metric's mean at each point.
func (w *Swept) hasEventlessRuns(metric int, means []runs.Estimate) bool {
	describesEvents := slices.ContainsFunc(w.Table.Rows, func(r runs.Row) bool {
		isRatio := metric < len(r.Wholes) && !math.IsNaN(r.Wholes[metric])
		isPooled := metric < len(r.Percentiles) && r.Percentiles[metric].Samples != ""
		return isRatio || isPooled
	})
	return describesEvents && slices.ContainsFunc(means, func(e runs.Estimate) bool { return e.Missing > 0 && !e.Partial })
}

// longerRuns advises a duration, given a rough one in seconds and the number of intervals that ended.
func longerRuns(seconds float64, ended int) string {
	const longest = 200 * 365 * 24 * time.Hour // virtual time ends after 292 years
	if seconds > longest.Seconds() {
		return "no run can be long enough, but lightcone availability can compute it for exponential times"
	}
	amount, unit := seconds, "s"
	switch {
	case seconds >= time.Hour.Seconds():
		amount, unit = seconds/time.Hour.Seconds(), "h"
	case seconds < 1:
		amount = 1
	}
	step := math.Pow10(int(math.Log10(amount)))
	duration := fmt.Sprintf("duration: %.0f%s", math.Ceil(amount/step-1e-9)*step, unit)
	if ended == 0 {
		return "no interval ended, and if they ever do, it takes " + duration + " or more"
	}
	return duration + " should settle it"
}

// hadNoOutage reports whether the metrics of a point show that no run had an outage, although faults come at random.
func (w *Swept) hadNoOutage(point int) bool {
	shown := false
	for m, metric := range w.Table.Measures {
		noneIn := noOutageIn[metric.Name]
		if noneIn == nil {
			continue
		}
		shown = true
		for _, r := range w.Table.At(point) {
			if !noneIn(&r, m) {
				return false
			}
		}
	}
	return shown && w.Table.Random(point) && !w.isLongRun(point)
}

// noOutageIn has a test for each metric that tells whether a run had an outage.
var noOutageIn = map[string]func(r *runs.Row, metric int) bool{
	result.ByTimeName:         func(r *runs.Row, m int) bool { return r.Values[m] == 1 },
	result.UnavailabilityName: func(r *runs.Row, m int) bool { return r.Values[m] == 0 },
	result.OutagesName:        func(r *runs.Row, m int) bool { return r.Values[m] == 0 },
	result.LongestName:        func(r *runs.Row, m int) bool { return r.Values[m] == 0 },
	result.NinesName:          func(r *runs.Row, m int) bool { return r.Parts[m] == 0 && r.Wholes[m] > 0 },
	result.MTTFName:           func(r *runs.Row, m int) bool { return r.Parts[m] > 0 && r.Wholes[m] == 0 },
	result.MTTRName:           func(r *runs.Row, m int) bool { return math.IsNaN(r.Values[m]) },
}

// untried returns a sentence on the points at which random faults hardly struck, unless noOutage covers them.
func (w *Swept) untried() []string {
	points := w.pointsWhere(func(p int) bool { return w.Table.Untried(p) && !w.hadNoOutage(p) && !w.isLongRun(p) })
	if len(points) == 0 {
		return nil
	}
	return []string{"The random faults struck in too few runs to show what they cost" + w.where(points) + "; use more seeds or longer runs."}
}

// noOutage says what follows, and what does not, from the points that had no outage.
func (w *Swept) noOutage(inFull bool) []string {
	points := w.pointsWhere(w.hadNoOutage)
	if len(points) == 0 {
		return nil
	}
	at, err := w.Sweep.cache.get(w.Sweep, points[0])
	if err != nil {
		return nil
	}
	rows := w.Table.At(points[0])
	measured := 0.0
	for _, r := range rows {
		measured += r.VirtualTime - time.Duration(at.WarmUp).Seconds()
	}
	if measured <= 0 {
		return nil
	}
	apart := 1 / reliability.Rate(0, measured, runs.Confidence).High
	if !inFull {
		return []string{fmt.Sprintf("No outage occurred%s. With 95 %% confidence, such runs%s have less than one per %s.",
			w.where(points), w.atFirst(points), timeText(apart))}
	}
	text := fmt.Sprintf("No outage occurred%s. That bounds only their rate: %s of %s%s show, with 95 %% confidence, less than one outage per %s in runs of this length.",
		w.where(points), document.Counting(len(rows), "run"), timeText(measured/float64(len(rows))), w.atFirst(points), timeText(apart))

	// The runs say nothing on the length of an outage, so the example takes that of a repair.
	example := longestRepair(at)
	unavailability := readable.Round(100*example/(apart+example), 2)
	return []string{fmt.Sprintf("%s Availability also depends on how long outages last: if they took %s, the service could be down for up to %s %% of the time.",
		text, timeText(example), document.ThreeDigits(unavailability))}
}

// longestRepair returns the longest mean time for which a fault lasts, in seconds, and at least one.
func longestRepair(at *scenario.Scenario) float64 {
	longest := time.Second.Seconds()
	for _, f := range at.Faults {
		if f.Down != nil {
			if mean, _ := f.Down.Dist.Moments(); !math.IsInf(mean, 1) {
				longest = max(longest, mean/1e9)
			}
		}
	}
	return longest
}

// timeText formats a number of seconds for a sentence.
func timeText(seconds float64) string {
	unit := document.UnitFor(runs.Measure{Unit: "s"}, seconds)
	return document.QuantityText{}.With(document.ThreeDigits(seconds*unit.Scale), " "+unit.Name)
}
