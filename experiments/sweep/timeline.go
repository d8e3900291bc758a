package sweep

import (
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/chart"
	"lightcone/experiments/figure"
	"lightcone/experiments/internal/stall"
	"lightcone/experiments/scenario"
	"lightcone/internal/readable"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// timeline is the course of one run of a service, for the plot of a comparison. Times are in seconds.
type timeline struct {
	From    float64      `json:"from"` // when the measurement of availability began
	To      float64      `json:"to"`
	Outages [][2]float64 `json:"outages,omitempty"`
	Faults  [][2]float64 `json:"faults,omitempty"`
	// Slowest has the longest latency of the successful operations that began in each of timelineParts parts of the run,
	// or 0 if there were none.
	Slowest []float64 `json:"slowest,omitempty"`
}

const (
	timelineParts = 120
	mostSpans     = 100 // a timeline ends where it would get more outages or faults
)

func seconds(t sim.Time) float64 { return t.Sub(0).Seconds() }

// timelineOf returns the timeline of a run, or nil if it has no service.
func timelineOf(o *scenario.Outcome) *timeline {
	if o.Served == nil || o.Served.Length() <= 0 {
		return nil
	}
	end := o.Served.To
	faults := fault.Excused(o.Plan.RealFaults(), o.Plan.Config.Nodes, 0, end)
	if len(faults) > mostSpans {
		end = faults[mostSpans].From
	}
	if outages := o.Served.Outages; len(outages) > mostSpans {
		end = min(end, outages[mostSpans].From)
	}
	t := &timeline{From: seconds(o.Served.From), To: seconds(end)}
	for _, f := range faults.Clip(0, end) {
		t.Faults = append(t.Faults, [2]float64{seconds(f.From), seconds(f.To)})
	}
	for _, slow := range stall.Slowdowns(o.Plan.RealFaults(), measure.Span{To: end}) {
		// A slow link belongs to no node, so the faults above lack it.
		if span := [2]float64{seconds(slow.From), seconds(slow.To)}; len(t.Faults) < 2*mostSpans && !slices.Contains(t.Faults, span) {
			t.Faults = append(t.Faults, span)
		}
	}
	for i := range o.Served.Outages {
		if outage := &o.Served.Outages[i]; outage.From < end {
			t.Outages = append(t.Outages, [2]float64{seconds(outage.From), seconds(min(outage.To, end))})
		}
	}
	if len(o.History) == 0 {
		return t
	}
	t.Slowest = make([]float64, timelineParts)
	for i := range o.History {
		if op := &o.History[i]; op.Outcome == check.OK && op.Invoke < end {
			part := min(int(timelineParts*seconds(op.Invoke)/t.To), timelineParts-1)
			t.Slowest[part] = max(t.Slowest[part], op.Return.Sub(op.Invoke).Seconds())
		}
	}
	return t
}

// timelineFigure plots the cases of a comparison over time. ok is false unless each has a timeline.
func (w *Swept) timelineFigure() (f Figure, ok bool) {
	if len(w.timelines) != len(w.Table.Points) {
		return Figure{}, false
	}
	end := 0.0
	for _, t := range w.timelines {
		end = max(end, t.To)
	}
	unit := readable.AxisUnitFor("s", end)
	scale := unit.Scale
	x := chart.Axis{Label: "time (" + unit.Name + ")", Max: end * scale}
	faults := w.faultBands(scale)
	service := chart.Panel{X: x}
	latency := chart.Panel{X: x, Y: chart.Axis{Label: "slowest response (ms)", Log: true}, Layers: []chart.Layer{faults}}
	var lanes chart.Lanes
	for p, t := range w.timelines {
		service.Y.Categories = append(service.Y.Categories, w.caseName(p))
		lanes.Spans = append(lanes.Spans, t.spans(p, scale)...)
		if dots := t.dots(scale); len(dots) > 0 {
			latency.Layers = append(latency.Layers, chart.Dots{Name: w.caseName(p), Data: dots})
		}
	}
	service.Layers = []chart.Layer{faults, lanes}
	panels := []chart.Panel{service}
	const mostDotted = 8 // the series that a figure can tell apart
	if dotted := len(latency.Layers) - 1; 0 < dotted && dotted <= mostDotted {
		panels = append(panels, latency)
	}
	caption := fmt.Sprintf("seed %d of each", w.Sweep.Seeds().First)
	return Figure{Name: "timeline", Figure: &figure.Figure{Title: "When each could serve", Caption: caption, Panels: panels}}, true
}

// faultBands returns the periods in which any case had a fault.
func (w *Swept) faultBands(scale float64) chart.Bands {
	var all [][2]float64
	for _, t := range w.timelines {
		all = append(all, t.Faults...)
	}
	slices.SortStableFunc(all, func(a, b [2]float64) int { return slices.Compare(a[:], b[:]) })
	bands := chart.Bands{Name: "fault"}
	for _, span := range all {
		from, to := span[0]*scale, span[1]*scale
		if n := len(bands.Spans); n > 0 && from <= bands.Spans[n-1].To {
			bands.Spans[n-1].To = math.Max(bands.Spans[n-1].To, to)
		} else {
			bands.Spans = append(bands.Spans, chart.Band{From: from, To: to})
		}
	}
	return bands
}

func (t *timeline) spans(lane int, scale float64) []chart.Span {
	spans := []chart.Span{{Lane: lane, From: t.From * scale, To: t.To * scale, State: chart.Serving}}
	for _, o := range t.Outages {
		spans = append(spans, chart.Span{Lane: lane, From: o[0] * scale, To: o[1] * scale, State: chart.Outage})
	}
	return spans
}

func (t *timeline) dots(scale float64) (dots []chart.XY) {
	for part, latency := range t.Slowest {
		if latency > 0 {
			middle := (float64(part) + 0.5) * t.To / timelineParts
			dots = append(dots, chart.XY{X: middle * scale, Y: latency * 1000})
		}
	}
	return dots
}
