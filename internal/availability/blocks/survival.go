package blocks

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/runreport"
)

// maxCurves is the number of settings whose survival curves can be told apart.
const maxCurves = 8

// survivalPlot draws the reliability against time, with a curve for each setting. It applies to a system with components
// that are never repaired, and to a goal on the reliability.
func (s *Study) survivalPlot() ([]result.File, error) {
	if s.Estimated || s.Crews != nil || s.Tree != nil || !s.Unrepaired && !slices.ContainsFunc(s.goals, Goal.limitsReliability) {
		return nil, nil
	}
	shown := s.survivalPoints()
	hours := horizon(shown)
	if hours == 0 {
		return nil, nil
	}
	unit, perHour := unitFor(hours)
	if hours >= 2 && hours <= maxPlainHours {
		unit, perHour = "h", 1
	}
	f := &chart.Figure{
		Title:   "Survival curve",
		Caption: "The probability of no system failure so far, starting with all components up.",
		X:       chart.Axis{Label: "time (" + unit + ")", Max: hours * perHour},
		Y:       chart.Axis{Label: "reliability (%)"},
	}
	allExact := true
	for _, p := range shown {
		d, err := p.Source.Parse()
		if err != nil {
			return nil, err
		}
		points, isExact, err := d.SurvivalCurve(hours)
		if err != nil {
			return nil, err
		}
		curve := chart.Curve{Name: p.Label(), Bold: p.Report == s.Report}
		for _, point := range points {
			curve.Data = append(curve.Data, chart.XY{X: point.Hours * perHour, Y: 100 * (1 - point.Failed)})
		}
		f.Layers = append(f.Layers, curve)
		allExact = allExact && isExact
	}
	if !allExact {
		f.Caption += " It is approximate, since the system is too large for an exact value."
	}
	if len(shown) < len(s.points) {
		f.Caption += " Some settings are left out."
	}
	for _, g := range s.goals {
		if g.limitsReliability() {
			f.Layers = append(f.Layers, chart.Rule{Form: "goal", At: 100 * (1 - g.bound.Limit)})
		}
	}
	if s.LacksMission() && s.Varied == nil {
		f.Layers = append(f.Layers, chart.Rule{Form: "mean time to the first failure", At: *s.FirstFailure * perHour, Vertical: true})
	}
	return runreport.FigureFiles(f, "survival")
}

// maxPlainHours is the longest time that is shown in hours, the unit in which the field states lifetimes.
const maxPlainHours = 100_000

// survivalPoints returns evenly spaced settings that were solved exactly, among them the chosen one.
func (s *Study) survivalPoints() (shown []Point) {
	stride := (len(s.points) + maxCurves - 1) / maxCurves
	chosen := slices.IndexFunc(s.points, func(p Point) bool { return p.Report == s.Report })
	for i := chosen % stride; i < len(s.points); i += stride {
		if !s.points[i].Report.Estimated {
			shown = append(shown, s.points[i])
		}
	}
	return shown
}

// horizon returns the hours that the survival curves of some points cover: the mission, or else the time in which most
// systems fail. It returns 0 if no system has such a time.
func horizon(points []Point) (hours float64) {
	const meanLives = 3
	for _, p := range points {
		if m := p.Report.Mission; m != nil {
			return m.Hours
		}
		if life := p.Report.FirstFailure; life != nil {
			hours = math.Max(hours, meanLives**life)
		}
	}
	return hours
}
