package sweep

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/zoom"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

const waitsFigureName = "latency-over-time"

// plottedPeriods is the number of dots that fit side by side in a panel.
const plottedPeriods = 80

// waitsFigure plots the latency of a comparison's cases around their faults. ok is false unless each case has clients and a fault.
func (w *Swept) waitsFigure() (f Figure, ok bool) {
	if len(w.waits) != len(w.Table.Points) {
		return Figure{}, false
	}
	window := w.waitsWindow()
	plot := &figure.Figure{Title: "Latency around the fault", Shared: true}
	latency := w.latencyAxis(window)
	for p := range w.waits {
		panel := w.waitsPanel(p, window)
		panel.Y = latency
		plot.Panels = append(plot.Panels, panel)
	}
	const maxStacked = 3
	plot.Columns = 1
	if len(plot.Panels) > maxStacked {
		plot.Columns = 2
	}
	// Low panels keep all cases on one screen.
	const margins, perRow = 4.0, 3.5 // in centimeters
	rows := (len(plot.Panels) + plot.Columns - 1) / plot.Columns
	plot.Height = margins + perRow*float64(rows)
	plot.Caption = fmt.Sprintf("Seed %d of each. A dot is the slowest operation that began in a period of %s.",
		w.Sweep.Seeds().First, briefSeconds(seconds(window.Length())/plottedPeriods))
	if faults, _ := w.caseFaults(); faults != "" {
		plot.Caption += " Faults: " + faults + "."
	}
	return Figure{Name: waitsFigureName, Figure: plot}, true
}

// waitsWindow returns the part of the runs from before the first fault until the clients of all cases have recovered.
func (w *Swept) waitsWindow() zoom.Span {
	run := zoom.Span{From: sim.Never}
	harm := zoom.Span{From: sim.Never}
	for _, r := range w.waits {
		run.From = min(run.From, timeAt(r.From))
		run.To = max(run.To, timeAt(r.To))
		harm.From = min(harm.From, timeAt(r.firstFault()))
		harm.To = max(harm.To, timeAt(r.lastHarm()))
	}
	return zoom.Around(run, []zoom.Span{harm})[0]
}

// plotted returns the length of a wait in milliseconds, raised so that a logarithmic axis can show it.
func (w wait) plotted() float64 { return max(millisecondsPerSecond*w.length(), 0.001) }

// latencyAxis returns an axis for the waits of all cases within a window. It spans whole powers of ten, and labels each, since a
// low panel would otherwise get only one label.
func (w *Swept) latencyAxis(window zoom.Span) chart.Axis {
	axis := chart.Axis{Label: "latency (ms)", Log: true}
	var lengths []float64
	for _, r := range w.waits {
		for _, one := range slices.Concat(r.Succeeded, r.Failed) {
			if due := timeAt(one.due()); window.From <= due && due < window.To {
				lengths = append(lengths, one.plotted())
			}
		}
	}
	if len(lengths) == 0 {
		return axis
	}
	const headroom = 1.5 // for the dots at the top
	lowest := int(math.Floor(math.Log10(slices.Min(lengths))))
	highest := int(math.Ceil(math.Log10(slices.Max(lengths))))
	axis.Min = math.Pow10(lowest)
	axis.Max = headroom * math.Pow10(highest)
	for power := lowest; power <= highest; power++ {
		axis.Ticks = append(axis.Ticks, chart.Tick{At: math.Pow10(power), Label: chart.Number(math.Pow10(power))})
	}
	return axis
}

// waitsPanel plots the waits of one case within a window, with a line for each of its first faults.
func (w *Swept) waitsPanel(point int, window zoom.Span) chart.Panel {
	r := w.waits[point]
	from := seconds(window.From)
	to := seconds(window.To)
	unit := readable.AxisUnitFor("s", to)
	panel := chart.Panel{
		Title: w.caseName(point),
		X:     chart.Axis{Label: unit.Label("time"), Min: unit.Scale * from, Max: unit.Scale * to},
	}
	isOutside := func(at float64) bool { return at < from || at >= to }
	marks := slices.DeleteFunc(slices.Clone(r.Marks), func(m faultMark) bool { return isOutside(m.At) })
	for _, mark := range marks[:min(len(marks), maxMarks)] {
		panel.Layers = append(panel.Layers, mark.rule(unit.Scale))
	}
	period := func(at float64) int { return int(math.Floor(plottedPeriods * (at - from) / (to - from))) }
	addDots := func(name string, waits []wait) {
		dots := chart.Dots{Name: name}
		for _, one := range longestOfEach(waits, period) {
			if !isOutside(one.due()) {
				dots.Data = append(dots.Data, chart.XY{X: unit.Scale * one.due(), Y: one.plotted()})
			}
		}
		if len(dots.Data) > 0 {
			panel.Layers = append(panel.Layers, dots)
		}
	}
	addDots("succeeded", r.Succeeded)
	addDots("failed or unanswered", r.Failed)
	return panel
}
