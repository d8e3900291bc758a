package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/draw/zoom"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

// Limits that keep every label of a timeline legible.
const (
	maxWindows = 3
	maxLabeled = 5 // outages in one lane of a window
	maxMarks   = 6 // in one window
)

// timelineFigure plots the cases of a comparison around their outages. ok is false unless each has a timeline.
func (w *Swept) timelineFigure() (f Figure, ok bool) {
	if len(w.timelines) != len(w.Table.Points) {
		return Figure{}, false
	}
	var names []string
	for p := range w.timelines {
		names = append(names, w.caseName(p))
	}
	windows := w.timelineWindows()
	var panels []chart.Panel
	for _, window := range windows {
		panels = append(panels, w.servicePanel(window, names))
	}
	return Figure{Name: "timeline", Figure: &figure.Figure{Title: "When each could serve", Caption: w.timelineCaption(windows), Panels: panels}}, true
}

// timelineWindows returns the parts of the runs to plot, in order of time. It prefers those with the longest outages.
func (w *Swept) timelineWindows() []zoom.Span {
	var run zoom.Span
	var events []zoom.Span
	for _, t := range w.timelines {
		run.To = max(run.To, timeAt(t.To))
		for _, outage := range t.Outages {
			events = append(events, t.withCause(spanOf(outage)))
		}
	}
	windows := zoom.Around(run, events)
	// A window grows with its outages.
	slices.SortStableFunc(windows, func(a, b zoom.Span) int { return cmp.Compare(b.Length(), a.Length()) })
	windows = windows[:min(len(windows), maxWindows)]
	slices.SortStableFunc(windows, func(a, b zoom.Span) int { return cmp.Compare(a.From, b.From) })
	for i := range windows {
		for _, t := range w.timelines {
			if outages := t.outagesIn(windows[i]); len(outages) > maxLabeled {
				windows[i].To = spanOf(outages[maxLabeled]).From
			}
		}
	}
	return windows
}

func (t *timeline) outagesIn(window zoom.Span) [][2]float64 {
	return slices.DeleteFunc(slices.Clone(t.Outages), func(outage [2]float64) bool { return !spanOf(outage).Overlaps(window) })
}

// timelineCaption names the faults, and says what the windows leave out.
func (w *Swept) timelineCaption(windows []zoom.Span) string {
	var end sim.Time
	var all, drawn int
	for _, t := range w.timelines {
		end = max(end, timeAt(t.To))
		all += len(t.Outages)
		for _, window := range windows {
			drawn += len(t.outagesIn(window))
		}
	}
	caption := fmt.Sprintf("Seed %d of each", w.Sweep.Seeds().First)
	switch length := runreport.Brief(time.Duration(end)); {
	case drawn < all:
		caption += fmt.Sprintf("; %d of the %d outages in %s", drawn, all, length)
	case windows[0].Length() < end:
		caption += "; no other outage in " + length
	}
	if slices.ContainsFunc(windows, func(window zoom.Span) bool { return len(w.marksIn(window)) > maxMarks }) {
		caption += "; only the first faults are marked"
	}
	if faults, _ := w.caseFaults(); faults != "" {
		caption += ". Faults: " + faults
	}
	return caption + "."
}

// servicePanel plots one window, with a lane for each case and a line for each fault.
func (w *Swept) servicePanel(window zoom.Span, names []string) chart.Panel {
	unit := readable.AxisUnitFor("s", seconds(window.To))
	panel := chart.Panel{
		X: chart.Axis{Label: unit.Label("time"), Min: unit.Scale * seconds(window.From), Max: unit.Scale * seconds(window.To)},
		Y: chart.Axis{Categories: names},
	}
	var notes chart.Notes
	marks := w.marksIn(window)
	for _, mark := range marks[:min(len(marks), maxMarks)] {
		line := mark.rule(unit.Scale)
		panel.Layers = append(panel.Layers, line)
		notes.Marks = append(notes.Marks, chart.Note{At: line.At, Text: mark.Name})
	}
	var lanes chart.Lanes
	for p, t := range w.timelines {
		lanes.Spans = append(lanes.Spans, t.spans(p, window, unit.Scale)...)
	}
	panel.Layers = append(panel.Layers, lanes)
	if len(notes.Marks) > 0 {
		panel.Layers = append(panel.Layers, notes)
	}
	return panel
}

// rule returns the line for a mark, on an axis with scale units to a second.
func (m faultMark) rule(scale float64) chart.Rule {
	line := chart.Rule{Form: "fault", At: scale * m.At, Vertical: true}
	if m.Repair {
		line.Form = "repair"
	}
	return line
}

// marksIn returns the faults and repairs of all cases within a window, in order of time. The name of a mark that only
// some cases have lists those cases.
func (w *Swept) marksIn(window zoom.Span) (marks []faultMark) {
	cases := map[faultMark][]string{}
	for p, t := range w.timelines {
		for _, mark := range t.Marks {
			if at := timeAt(mark.At); at < window.From || at >= window.To {
				continue
			}
			if cases[mark] == nil {
				marks = append(marks, mark)
			}
			cases[mark] = append(cases[mark], w.caseName(p))
		}
	}
	for i, mark := range marks {
		if len(cases[mark]) < len(w.timelines) {
			marks[i].Name += " (" + prose.And(cases[mark]) + ")"
		}
	}
	slices.SortStableFunc(marks, func(a, b faultMark) int { return cmp.Compare(a.At, b.At) })
	return marks
}

// spans returns the lane of a case within a window. Each outage is labeled with its length.
func (t *timeline) spans(lane int, window zoom.Span, scale float64) []chart.Span {
	serving := chart.Span{Lane: lane, From: t.From * scale, To: t.To * scale, State: chart.Serving}
	if len(t.Outages) == 0 {
		serving.Label = "no outage"
		if t.Slowest > 0 { // clients can notice a fault even so
			serving.Label += "; slowest response " + briefSeconds(t.Slowest)
		}
	}
	spans := []chart.Span{serving}
	for _, outage := range t.outagesIn(window) {
		label := briefSeconds(outage[1] - outage[0])
		if t.Open && outage == t.Outages[len(t.Outages)-1] {
			label = "at least " + label
		}
		spans = append(spans, chart.Span{Lane: lane, From: outage[0] * scale, To: outage[1] * scale, State: chart.Outage, Label: label})
	}
	return spans
}

// briefSeconds formats a length with a space before its unit, as in "159 ms".
func briefSeconds(length float64) string {
	text := runreport.Brief(time.Duration(timeAt(length)))
	unit := strings.TrimLeft(text, "0123456789.e+")
	return strings.TrimSuffix(text, unit) + " " + unit
}
