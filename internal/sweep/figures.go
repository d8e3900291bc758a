package sweep

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/search/pool"
	"lightcone/internal/sweep/runs"
)

// illustration is a rendered plot: its entry in the report, and its files.
type illustration struct {
	report.Figure
	files []result.File
}

// figures draws the goals' plots. Then it draws the scenario's and the study's, or default plots if there are neither. A
// plot that cannot be drawn, for example because its metric was not kept, does not fail the sweep: missing gives the reason.
func (w *Swept) figures() (drawn []illustration, missing []string) {
	failed := func(name string, err error) {
		missing = append(missing, fmt.Sprintf("%s could not be drawn: %s.", name, strings.ReplaceAll(err.Error(), "\n", "; ")))
	}
	// The table caches its estimates, so only the rendering is parallel.
	var built []attempt
	add := func(name string, build func() (*figure.Figure, error)) {
		f, err := fallback.Try(build)
		built = append(built, attempt{figure: Figure{name, f}, err: err})
	}
	var own []Figure
	if study, ok := w.Sweep.Study.(Study); ok && w.isAsStudied() {
		var err error
		if own, err = fallback.Try(func() ([]Figure, error) { return study.Figures(w) }); err != nil {
			failed("The study's plots", err)
		}
	}
	plots := w.Sweep.Scenario.Plot
	var goalPlots []sweepspec.PlotSpec
	if w.found != nil {
		add(limitFigureName, w.limitFigure)
	} else {
		goalPlots = w.goalPlots()
		if len(plots) == 0 && len(own) == 0 {
			plots = sweepspec.PlotsFor(w.Table, w.Expectations, w.names(w.leading()))
		}
	}
	for _, p := range goalPlots {
		add(p.FileName(), func() (*figure.Figure, error) { return w.goalFigure(p) })
		if len(w.Sweep.Scenario.Plot) == 0 { // a default plot would repeat it without the goal
			plots = slices.DeleteFunc(plots, func(q sweepspec.PlotSpec) bool { return q.Y == p.Y && q.Kind == p.Kind && q.Statistic == p.Statistic })
		}
	}
	if f, ok := w.timelineFigure(); ok && len(own) == 0 {
		add(f.Name, func() (*figure.Figure, error) { return f.Figure, nil })
	}
	if f, ok := w.waitsFigure(); ok && len(own) == 0 {
		add(f.Name, func() (*figure.Figure, error) { return f.Figure, nil })
	}
	for _, p := range plots {
		add(p.FileName(), func() (*figure.Figure, error) { return Plot(p, w.Table, w.Expectations, w.plotNotes()) })
	}
	for _, f := range own {
		add(f.Name, func() (*figure.Figure, error) { return f.Figure, nil })
	}
	for a := range pool.InOrder(0, slices.Values(built), attempt.rendered) {
		if a.err != nil {
			failed("The plot "+a.figure.Name, a.err)
			continue
		}
		drawn = append(drawn, a.illustration)
	}
	return drawn, missing
}

// Plot draws a plot of a sweep with the given notes. A plot of damage repeats the warning that the setup hides a risk, since its
// zeros would otherwise be taken for safety once it is pasted alone.
func Plot(p sweepspec.PlotSpec, t *runs.Table, expected []sweepspec.Expectation, notes []caveats.Note) (*figure.Figure, error) {
	f, err := p.Figure(t, expected)
	if err != nil || p.NoCaption {
		return f, err
	}
	metric, _ := t.Measure(p.Y) // the plot could be drawn
	name := t.Measures[metric].Name
	isWarning := func(n caveats.Note) bool { return n.Topic == caveats.HiddenRisk }
	if i := slices.IndexFunc(notes, isWarning); i >= 0 && (isLoss(name) || name == meter.StaleName) {
		f.Caption += ". " + strings.TrimSuffix(notes[i].Text, ".")
	}
	return f, nil
}

// plotNotes returns the runs' caveats in the form in which the summary stores them.
func (w *Swept) plotNotes() (notes []caveats.Note) {
	for _, n := range w.caveatNotes() {
		notes = append(notes, n.Sentence())
	}
	return notes
}

// attempt is a plot on its way into the report. It stops at its first error.
type attempt struct {
	figure       Figure
	illustration illustration
	err          error
}

func (a attempt) rendered() attempt {
	if a.err == nil {
		a.illustration, a.err = fallback.Try(func() (illustration, error) { return illustrated(a.figure) })
	}
	return a
}

// illustrated renders a figure. The caption is part of the image.
func illustrated(f Figure) (illustration, error) {
	files, err := runreport.FigureFiles(f.Figure, f.Name)
	if err != nil {
		return illustration{}, err
	}
	pdf, err := f.PDF()
	if err != nil {
		return illustration{}, err
	}
	files = append(files, result.File{Name: f.Name + ".pdf", Data: pdf})
	return illustration{report.Figure{Name: f.Name, Alt: f.Alt(), SVG: files[0].Data}, files}, nil
}

// unshown returns a note on the labels for which the PNG and PDF plots have no font.
func unshown(figures []illustration) []string {
	var names []string
	for _, f := range figures {
		for _, name := range figure.Missing(f.SVG) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The PNG and PDF plots have no font for %s; the SVG plots show them.", document.List(names))}
}
