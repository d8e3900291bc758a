package availability

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/models/reliability"
)

// maxBars is the largest number of components in a plot.
const maxBars = 12

// atTheEnd ends the caption of a plot if some components are never repaired.
const atTheEnd = ", at the end of the mission"

type plot = fallback.Picture[result.File]

// ResultFiles returns the report as files: the diagram's text, tables, figures, the summary and the manifest, which
// comes last.
func (r *Report) ResultFiles(source DiagramText) ([]result.File, error) {
	files := []result.File{{Name: "diagram.rbd", Data: []byte(source.Text)}}
	switch {
	case r.Estimated: // the tables and figures show exact results
	case r.LacksMission(): // there is no time at which to rank the components
		files = append(files, fallback.Or("simulated", r.againstFigure)...)
	default:
		files = append(files, result.File{Name: "parts.csv", Data: r.partsTable()}, result.File{Name: "cuts.csv", Data: r.cutsTable()})
		files = append(files, fallback.All(
			plot{Name: "nines", Draw: r.ladderFigure},
			plot{Name: "importance", Draw: r.importanceFigure},
			plot{Name: "convergence", Draw: r.convergenceFigure},
			plot{Name: "simulated", Draw: r.againstFigure},
		)...)
	}
	files = append(files, result.File{Name: "summary.json", Data: nil})
	r.Files = result.Names(append(files, result.File{Name: result.ManifestName}))
	files[len(files)-1].Data = r.JSON()
	m := result.Manifest{Format: result.ManifestFormat, Version: scenario.Version, Scenario: r.Name, Seed: r.Seed, Set: []string{}, Digest: r.Digest}
	m.Files = result.Listing(files)
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(m)}), result.Unique(files)
}

func csvNumber(f *float64) string {
	if f == nil {
		return ""
	}
	return strconv.FormatFloat(*f, 'g', -1, 64)
}

// partsTable returns a CSV table with a row for each component.
func (r *Report) partsTable() []byte {
	rows := [][]string{{"part", "unavailability", "mttf_hours", "mttr_hours", "single_point", "birnbaum", "criticality", "fussell_vesely", "raw", "rrw"}}
	for _, p := range r.Parts {
		rows = append(rows, []string{p.Name, csvNumber(&p.Unavailability), csvNumber(p.MTTF), csvNumber(p.MTTR), strconv.FormatBool(p.SinglePoint), csvNumber(&p.Birnbaum),
			csvNumber(p.Criticality), csvNumber(p.FussellVesely), csvNumber(p.RAW), csvNumber(p.RRW)})
	}
	return result.CSV(rows...)
}

// cutsTable returns a CSV table with a row for each listed cut set.
func (r *Report) cutsTable() []byte {
	rows := [][]string{{"order", "probability", "parts"}}
	for _, s := range r.CutSets.Sets {
		rows = append(rows, []string{strconv.Itoa(len(s.Parts)), csvNumber(&s.Probability), strings.Join(s.Parts, " ")})
	}
	return result.CSV(rows...)
}

// ladderFigure plots the nines of the most important components and of the system, with the simulation's confidence
// interval.
func (r *Report) ladderFigure() ([]result.File, error) {
	caption := fmt.Sprintf("%s; the %d most important components, and the system", r.Name, min(maxBars, len(r.Parts)))
	if r.Unrepaired {
		caption += atTheEnd
	}
	isSimulated := r.simulation != nil && !r.Unrepaired // without repair, only the first failure is simulated
	if isSimulated {
		caption += "; bar: ±4 standard errors"
	}
	var labels []string
	var parts, system []figure.XY
	most := 1.
	add := func(xy *[]figure.XY, name string, u float64) {
		nines := reliability.Nines(u)
		if u > 0 {
			*xy = append(*xy, figure.XY{X: float64(len(labels)), Y: max(nines, 0)})
			most = max(most, nines)
		}
		labels = append(labels, name)
	}
	for _, p := range r.Parts[:min(maxBars, len(r.Parts))] {
		add(&parts, p.Name, p.Unavailability)
	}
	at := float64(len(labels))
	add(&system, "system", r.Unavailability)
	f := &figure.Figure{Title: "Nines of the components and of the system", Caption: caption, X: figure.Axis{Categories: labels},
		Y: figure.Axis{Label: "nines", Max: most * 1.08}}
	if !r.Unrepaired && r.Tree == nil { // a probability at one time says nothing about the downtime in a year
		f.Y.Ticks = ninesTicks(most)
	}
	if len(parts) > 0 {
		f.Layers = append(f.Layers, figure.Curve{Form: "part", Data: parts})
	}
	if len(system) > 0 {
		f.Layers = append(f.Layers, figure.Curve{Form: "system, exact", Data: system})
	}
	if isSimulated {
		e := reliability.Estimate{Value: r.simulation.measures[0].Value, Low: r.simulation.measures[0].Low, High: r.simulation.measures[0].High}.Nines()
		if !math.IsNaN(e.Low) && !math.IsInf(e.Value, 0) {
			f.Layers = append(f.Layers, figure.Points{Name: "system, simulated", Data: []figure.Estimate{{X: at, Y: e.Value, Low: e.Low, High: e.High}}})
			f.Y.Max = max(f.Y.Max, min(e.High, 1.5*most)*1.03)
		}
	}
	if len(f.Layers) == 0 {
		return nil, nil // nothing ever fails, so the nines are infinite
	}
	return runreport.FigureFiles(f, "nines")
}

// ninesTicks returns a tick for each number of nines, labeled with its downtime per year.
func ninesTicks(most float64) []figure.Tick {
	var ticks []figure.Tick
	every := int(math.Ceil(most / 8))
	for n := 0; float64(n) <= most+1; n += max(every, 1) {
		down := math.Pow10(-n) * reliability.Year * float64(time.Hour)
		ticks = append(ticks, figure.Tick{At: float64(n), Label: fmt.Sprintf("%d: %s a year", n, Lasting(down/float64(time.Hour)))})
	}
	return ticks
}

// importanceFigure plots the importance of the components as bars.
func (r *Report) importanceFigure() ([]result.File, error) {
	n := min(maxBars, len(r.Parts))
	caption := fmt.Sprintf("%s; %d of %d components", r.Name, n, len(r.Parts))
	if r.Unrepaired {
		caption += atTheEnd
	}
	f := &figure.Figure{Title: "Each component's contribution to the unavailability", Caption: caption, X: figure.Axis{Label: "share of the unavailability"}}
	var cuts, critical []figure.Estimate
	bar := func(at int, v float64) figure.Estimate { return figure.Estimate{X: float64(at), Y: v, Low: v, High: v} }
	for i, p := range r.Parts[:n] {
		f.Y.Categories = append(f.Y.Categories, document.Shorten(p.Name, 24))
		cuts, critical = append(cuts, bar(i, orZero(p.FussellVesely))), append(critical, bar(i, orZero(p.Criticality)))
	}
	f.Layers = []figure.Layer{figure.Bars{Name: "is in a failed minimal cut set (Fussell-Vesely)", Data: cuts},
		figure.Bars{Name: "repairing it alone restores the system (criticality)", Data: critical}}
	return runreport.FigureFiles(f, "importance")
}

// convergenceFigure plots how the simulated unavailability and its confidence interval approach the exact value.
func (r *Report) convergenceFigure() ([]result.File, error) {
	if r.simulation == nil {
		return nil, nil
	}
	s := r.simulation
	var points []figure.Estimate
	most := 1.
	for _, step := range s.steps {
		e := step.e
		if math.IsNaN(e.Low) {
			continue
		}
		points = append(points, figure.Estimate{X: float64(step.n), Y: e.Value / r.Unavailability, Low: e.Low / r.Unavailability, High: e.High / r.Unavailability})
		most = max(most, min(e.High/r.Unavailability, 4))
	}
	if len(points) == 0 {
		return nil, nil
	}
	return runreport.FigureFiles(&figure.Figure{
		Title:   "Convergence of the simulated unavailability",
		Caption: fmt.Sprintf("%s; %s; bars: ±4 standard errors", r.Name, s.method),
		X:       figure.Axis{Label: s.unit, Log: true},
		Y:       figure.Axis{Label: "unavailability / exact", Max: most * 1.15},
		Layers:  []figure.Layer{figure.Rule{Form: "exact", At: 1}, figure.Points{Name: "simulated", Data: points}},
	}, "convergence")
}

// againstFigure plots the ratio of each simulated value to its exact value.
func (r *Report) againstFigure() ([]result.File, error) {
	if r.simulation == nil {
		return nil, nil
	}
	s := r.simulation
	f := &figure.Figure{
		Title:   "Simulated against exact",
		Caption: fmt.Sprintf("%s; %s, %d %s; bars: ±4 standard errors", r.Name, s.method, s.measures[0].N, s.unit),
		Y:       figure.Axis{Label: "simulated / exact"},
	}
	var points []figure.Estimate
	spread := 0.01
	for i, m := range s.measures {
		p := figure.Estimate{X: float64(i), Y: m.Value / m.Expected, Low: m.Low / m.Expected, High: m.High / m.Expected}
		points = append(points, p)
		f.X.Categories = append(f.X.Categories, runs.MetricLabel(m.Name))
		for _, y := range []float64{p.Y, p.Low, p.High} {
			if !math.IsNaN(y) {
				spread = max(spread, math.Abs(y-1))
			}
		}
	}
	f.Y.Min, f.Y.Max = max(0, 1-1.2*spread), 1+1.2*spread
	f.Layers = []figure.Layer{figure.Rule{Form: "exact", At: 1}, figure.Points{Name: "simulated", Data: points}}
	return runreport.FigureFiles(f, "simulated")
}
