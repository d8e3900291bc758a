package skew

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

const (
	fileName = "clock-skew"
	maxLines = 6 // the most clocks that a plot can tell apart
)

// Table returns the skew and the errors over time as a CSV file. It needs Config.Series.
func (w *Watch) Table() result.File {
	text := []byte("time_s,skew_ms,lowest_error_ms,highest_error_ms")
	for node := range w.series.rows[0].errors {
		text = fmt.Appendf(text, ",n%d_error_ms", node)
	}
	text = append(text, '\n')
	for _, r := range w.series.rows {
		text = strconv.AppendFloat(text, float64(r.at)/float64(time.Second), 'f', -1, 64)
		for _, ns := range append([]float64{r.skew(), r.lowest, r.highest}, r.errors...) {
			text = append(text, ',')
			text = strconv.AppendFloat(text, milliseconds(ns), 'f', -1, 64)
		}
		text = append(text, '\n')
	}
	return result.File{Name: fileName + ".csv", Data: text}
}

// Plot draws the errors and the skew over time. It needs Config.Series, and draws nothing if no time passed.
func (w *Watch) Plot() []result.File { return fallback.Or(fileName, w.plot) }

func (w *Watch) plot() ([]result.File, error) {
	if w.at == 0 {
		return nil, nil
	}
	u := w.plotUnits()
	x := chart.Axis{Label: u.time.Label("true time"), Max: u.at(w.at)}
	f := &chart.Figure{
		Title:   "Clock skew and error",
		Caption: "error: wall clock minus true time; skew: highest error minus lowest",
		Panels: []chart.Panel{
			{X: x, Y: chart.Axis{Label: u.skew.Label("clock skew")}, Layers: w.skewLayers(u)},
			{X: x, Y: chart.Axis{Label: u.error.Label("clock error")}, Layers: w.errorLayers(u)},
		},
	}
	if skipped := w.series.rows[:w.firstPlotted()]; len(skipped) > 0 {
		skew := milliseconds(largestSkew(skipped))
		unit := readable.AxisUnitFor("ms", skew)
		f.Caption += fmt.Sprintf("; not shown: a skew of up to %.4g %s in the first %v, until all clocks were corrected",
			unit.Scale*skew, unit.Name, runreport.Brief(w.synced.Sub(0)))
	}
	if w.series.thinned {
		f.Caption += "; thinned to the extremes of the skew"
	}
	return runreport.FigureFiles(f, fileName)
}

// plotUnits holds the units of the plot's axes. They convert from seconds for time, and otherwise from milliseconds.
type plotUnits struct{ time, skew, error readable.AxisUnit }

// at returns the position of a time on the horizontal axis.
func (u plotUnits) at(t sim.Time) float64 { return u.time.Scale * runreport.Seconds(t) }

func (w *Watch) plotUnits() plotUnits {
	rows := w.series.rows[w.firstPlotted():]
	skew := largestSkew(rows)
	if w.cfg.Limit > 0 {
		skew = max(skew, w.totals.limit)
	}
	var largestError float64
	for _, r := range rows {
		largestError = max(largestError, -r.lowest, r.highest)
	}
	return plotUnits{
		time:  readable.AxisUnitFor("s", runreport.Seconds(w.at)),
		skew:  readable.AxisUnitFor("ms", milliseconds(skew)),
		error: readable.AxisUnitFor("ms", milliseconds(largestError)),
	}
}

// firstPlotted returns the index of the first row to plot. It skips the time before synchronization if the initial
// offsets would flatten the rest of the plot.
func (w *Watch) firstPlotted() int {
	const dwarfs = 3
	rows := w.series.rows
	later := slices.IndexFunc(rows, func(r row) bool { return r.at > w.synced })
	if later < 1 {
		return 0
	}
	first := later
	if !w.series.thinned && rows[later-1].at == w.synced { // the row after the jump
		first--
	}
	if largestSkew(rows[:first]) <= dwarfs*largestSkew(rows[first:]) {
		return 0
	}
	return first
}

func largestSkew(rows []row) (ns float64) {
	for _, r := range rows {
		ns = max(ns, r.skew())
	}
	return ns
}

func (w *Watch) errorLayers(u plotUnits) (layers []chart.Layer) {
	if len(w.clocks) > maxLines {
		return []chart.Layer{
			w.line("highest error", u, u.error, func(r row) float64 { return r.highest }),
			w.line("lowest error", u, u.error, func(r row) float64 { return r.lowest }),
		}
	}
	for id := range sim.NodeID(len(w.clocks)) {
		layers = append(layers, w.line(id.String(), u, u.error, func(r row) float64 { return r.errors[id] }))
	}
	return layers
}

func (w *Watch) skewLayers(u plotUnits) (layers []chart.Layer) {
	if w.cfg.WarmUp > 0 {
		warmUp := chart.Band{To: u.at(min(w.cfg.WarmUp, w.at))}
		layers = append(layers, chart.Bands{Name: "warm-up", Spans: []chart.Band{warmUp}})
	}
	layers = append(layers, w.line("skew", u, u.skew, row.skew))
	if w.cfg.Limit > 0 {
		layers = append(layers, chart.Rule{Form: "skew limit", At: u.skew.Scale * milliseconds(w.totals.limit)})
	}
	if w.totals.reached != sim.Never {
		seconds := runreport.Seconds(w.totals.reached)
		own := readable.AxisUnitFor("s", seconds) // the limit may be reached within hours of a month
		text := fmt.Sprintf("%v apart at %.4g %s", w.cfg.Limit, own.Scale*seconds, own.Name)
		note := chart.Note{At: u.at(w.totals.reached), Text: text}
		layers = append(layers, chart.Notes{Marks: []chart.Note{note}})
	}
	return layers
}

func (w *Watch) line(name string, u plotUnits, y readable.AxisUnit, value func(row) float64) chart.Line {
	line := chart.Line{Name: name}
	for _, r := range w.series.rows[w.firstPlotted():] {
		p := chart.Estimate{X: u.at(r.at), Y: y.Scale * milliseconds(value(r)), Low: math.NaN(), High: math.NaN()}
		line.Data = append(line.Data, p)
	}
	return line
}
