// Package retrystorm is a study of how long an overload lasts after the outage that caused it.
package retrystorm

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/protocols/overload"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// New returns the study. It measures the recovery time for each retry policy and queueing discipline, compares it with
// a fluid model, and plots load and goodput.
func New(d studies.Declared) scenario.Study {
	return studies.Sweep{Declared: d, Alone: load, Form: expect, Draw: draw}
}

// Threshold returns the study of whether an overload ends at all, compared with the same fluid model.
func Threshold(d studies.Declared) scenario.Study {
	return studies.Sweep{Declared: d, Alone: load, Form: expect}
}

// load plots the load and goodput of a run.
func load(p *scenario.Plan) (*scenario.Analysis, error) {
	params, ok := p.Scenario.Params.(*overload.Params)
	if !ok {
		return nil, fmt.Errorf("protocol is %q, want overload, whose load the study draws", p.Scenario.Protocol)
	}
	watch := overload.NewWatch(params.Good)
	finish := func(v sim.View, _ *scenario.Outcome) (*scenario.Report, error) {
		l := &loadCurve{capacity: capacityOf(params)}
		l.add(watch, v.Now())
		f := &figure.Figure{Title: "Load and goodput", Caption: "one run, second by second", Panels: []figure.Panel{l.panel()}}
		files := fallback.Or("run", func() ([]result.File, error) { return runreport.FigureFiles(f, "run") })
		return &scenario.Report{Files: files, Picture: l.diagramOptions()}, nil
	}
	return &scenario.Analysis{Observers: []sim.Observer{watch}, Finish: finish}, nil
}

// expect returns the fluid model's recovery time, for overloads that end.
func expect(_ *sweep.Sweep, _ sweepspec.Point, at *scenario.Scenario) ([]sweepspec.Expectation, error) {
	f, ok := fluidOf(at)
	if !ok || f.Arriving() >= f.Served {
		return nil, nil
	}
	t := f.Recovery()
	return []sweepspec.Expectation{{Measure: "time to recover", Expected: t, Within: math.Ceil(50/t) / 100, Source: "a fluid model, within half a second"}}, nil
}

// draw plots the load and goodput at each point, with one panel per level of the last factor and one figure per
// combination of the other factors.
func draw(r *sweep.Swept) (figures []sweep.Figure, err error) {
	last := len(r.Table.Factors) - 1
	each := 1
	if last >= 0 {
		each = len(r.Table.Factors[last].Levels)
	}
	if each > stormPanels || len(r.Table.Points)/each > stormFigures {
		return nil, nil
	}
	for first := 0; first < len(r.Table.Points); first += each {
		f, err := loadFigure(r, first, each)
		if err != nil {
			return nil, err
		}
		name := "load"
		for i, l := range r.Table.Points[first] {
			if i < last {
				level := r.Table.Factors[i].Levels[l].Label
				name, f.Title = sweepspec.PlainName(name+" "+level), f.Title+", "+level
			}
		}
		figures = append(figures, sweep.Figure{Name: name, Figure: f})
	}
	return figures, nil
}

// loadFigure returns a figure with one panel for each of the given points.
func loadFigure(r *sweep.Swept, first, points int) (*figure.Figure, error) {
	f := &figure.Figure{Title: "Load and goodput", Columns: 2, Shared: true}
	for i := range points {
		l, err := loadCurveOf(r, first+i)
		if err != nil {
			return nil, err
		}
		f.Caption = fmt.Sprintf("means of %d runs, second by second", l.runs)
		f.Panels = append(f.Panels, l.panel())
	}
	return f, nil
}

const (
	stormPanels  = 8 // the maximum per figure
	stormFigures = 4
	stormRuns    = 5 // per point
)

// loadCurve is the mean load and goodput of runs with the same outage.
type loadCurve struct {
	title    string
	capacity float64 // requests per second
	runs     int
	from, to sim.Time // the outage
	load     []float64
	goodput  []float64
}

// diagramOptions selects the start of the outage and the first retries.
func (l *loadCurve) diagramOptions() trace.Options {
	return trace.Options{From: max(0, l.from-sim.Time(100*time.Millisecond)), To: l.from + sim.Time(600*time.Millisecond)}
}

// add adds a run.
func (l *loadCurve) add(w *overload.Watch, end sim.Time) {
	r := w.Report(end)
	l.from, l.to = r.From, r.To
	for i := range int(end / sim.Time(time.Second)) {
		if len(l.load) <= i {
			l.load, l.goodput = append(l.load, 0), append(l.goodput, 0)
		}
		if i < len(w.Seconds) {
			l.load[i] += float64(w.Seconds[i].Attempts)
			l.goodput[i] += float64(w.Seconds[i].Answered)
		}
	}
	l.runs++
}

// panel plots the curve, starting at one second.
func (l *loadCurve) panel() figure.Panel {
	steps := func(sums []float64) (xy []figure.XY) {
		for i, sum := range sums {
			xy = append(xy, figure.XY{X: float64(i), Y: sum / float64(l.runs)})
		}
		return xy
	}
	p := figure.Panel{Title: l.title, X: figure.Axis{Label: "time (s)"}, Y: figure.Axis{Label: "per second"}}
	if l.to > l.from {
		p.Layers = append(p.Layers, figure.Bands{Name: "outage", Spans: []figure.Band{{From: time.Duration(l.from).Seconds(), To: time.Duration(l.to).Seconds()}}})
	}
	p.Layers = append(p.Layers, figure.Rule{Form: "capacity", At: l.capacity},
		figure.Steps{Name: "goodput", Data: steps(l.goodput)}, figure.Steps{Name: "requests", Data: steps(l.load)})
	return p
}

// loadCurveOf reruns a point with its first few seeds.
func loadCurveOf(r *sweep.Swept, point int) (*loadCurve, error) {
	p := r.Sweep.Point(point)
	at, err := r.Sweep.At(p)
	if err != nil {
		return nil, err
	}
	params := at.Params.(*overload.Params)
	l := &loadCurve{capacity: capacityOf(params)}
	if last := len(r.Table.Factors) - 1; last >= 0 {
		l.title = r.Table.Factors[last].Levels[p.Levels[last]].Label
	}
	_, err = studies.Again(r, point, stormRuns, func() (sim.Observer, func(sim.Time)) {
		watch := overload.NewWatch(params.Good)
		return watch, func(end sim.Time) { l.add(watch, end) }
	})
	return l, err
}
