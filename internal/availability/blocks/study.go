package blocks

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/availability"
	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/fallback"
	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/input/document"
	"lightcone/models/reliability"
)

// Study is the result of the command. As JSON, it is the report of the chosen point with further keys.
type Study struct {
	*availability.Report
	Goal   *goal.Answer  `json:"goal,omitempty"`
	Varied []variant     `json:"points,omitempty"`
	Search *limit.Result `json:"search,omitempty"`

	Chosen  Point  `json:"-"` // the point that the answer names, or without goals the first
	Details string `json:"-"` // all results of that point, as text
	points  []Point
	goals   []Goal
}

// variant has the main figures of a point.
type variant struct {
	Label          string  `json:"label"`
	Availability   float64 `json:"availability"`
	Unavailability float64 `json:"unavailability"`
	DowntimeYear   float64 `json:"downtime_hours_per_year"`
	Weakest        string  `json:"weakest"` // the most important component; empty in an estimate
	// MissionAverage is the share of the mission that the system is down. It is set only if some components are never
	// repaired, since Availability and Unavailability are then those at the end of the mission.
	MissionAverage *float64 `json:"mean_unavailability,omitempty"`
	Reliability    *float64 `json:"reliability,omitempty"`         // the probability of no failure during the mission
	FirstFailure   *float64 `json:"first_failure_hours,omitempty"` // set only if some components are never repaired
}

// Judge returns the study of some points, which must have their reports. There may be no goals.
func Judge(points []Point, goals []Goal) *Study {
	s := &Study{Chosen: points[0], points: points, goals: goals}
	var judged []goal.Candidate
	for _, p := range points {
		point := goal.Candidate{Label: p.Label(), Levels: p.Levels}
		for _, g := range goals {
			point.Proposals = append(point.Proposals, goal.Proposal{Estimate: g.check(p)})
		}
		judged = append(judged, point)
		if r := withCrews(p.Report); p.Levels != nil {
			v := variant{Label: p.Label(), Availability: 1 - r.Unavailability, Unavailability: r.Unavailability, DowntimeYear: r.DowntimeYear, Weakest: weakest(r)}
			failed, _, _ := r.Unreliability()
			v.Reliability = result.Known(1 - failed)
			if r.Unrepaired {
				v.MissionAverage = result.Known(p.timeDown())
				v.FirstFailure = r.FirstFailure
			}
			s.Varied = append(s.Varied, v)
		}
	}
	if len(goals) > 0 {
		s.Goal = new(goal.Decide(asWritten(goals), judged, "setting"))
		s.Chosen = points[s.Goal.Point]
	}
	s.Report = s.Chosen.Report
	return s
}

// asWritten returns the goals as the user gave them, which is how an answer quotes them.
func asWritten(goals []Goal) (written []goal.Goal) {
	for _, g := range goals {
		written = append(written, g.Goal)
	}
	return written
}

// weakest returns the component that contributes most to the unavailability, or "" if that is unknown or all
// contribute the same.
func weakest(r *availability.Report) string {
	if len(r.Parts) == 0 || r.Unavailability == 0 || r.LacksMission() || areAllAlike(r.Parts) {
		return ""
	}
	return r.Parts[0].Name
}

// areAllAlike reports whether there are several components, and they matter equally.
func areAllAlike(parts []availability.Part) bool {
	differ := func(x, y float64) bool { return math.Abs(x-y) > 1e-9*math.Abs(x) }
	standsOut := func(p availability.Part) bool {
		return differ(p.Unavailability, parts[0].Unavailability) || differ(p.Birnbaum, parts[0].Birnbaum)
	}
	return len(parts) > 1 && !slices.ContainsFunc(parts, standsOut)
}

// period returns the hours to which the study's downtimes refer, and the words for them. A system without repair has no
// downtime per year.
func (s *Study) period() (hours float64, words string) {
	if s.Unrepaired && s.Mission != nil {
		return s.Mission.Hours, "in the mission"
	}
	return reliability.Year, "a year"
}

// Table returns a row for each point, after a row of headings.
func (s *Study) Table() [][]string {
	var head []string
	for _, level := range s.Chosen.Levels {
		key, _, _ := strings.Cut(level, "=")
		head = append(head, key)
	}
	shareHeading := "availability"
	switch {
	case s.Tree != nil:
		shareHeading = "probability of not " + s.Tree.Top
	case s.Unrepaired:
		shareHeading = "mission availability"
	}
	hours, inPeriod := s.period()
	showsReliability := s.Unrepaired && len(s.goals) == 0 // goals say which figures matter
	switch {
	case s.LacksMission():
		head = append(head, "mean time to the first failure")
	case showsReliability:
		head = append(head, "reliability", shareHeading, "downtime "+inPeriod, "weakest component")
	default:
		head = append(head, shareHeading, "downtime "+inPeriod, "weakest component")
	}
	for _, g := range s.goals {
		head = append(head, g.String())
	}
	rows := [][]string{head}
	for i, p := range s.points {
		var row []string
		for _, level := range p.Levels {
			row = append(row, valueOf(level))
		}
		r := withCrews(p.Report)
		share := PercentUp(r.Unavailability, Limits(s.goals)...)
		downtime := "unknown"
		switch down := p.timeDown(); {
		case !math.IsNaN(down):
			share = PercentUp(down, Limits(s.goals)...)
			downtime = availability.Lasting(reliability.Downtime(down, hours))
		case r.Unrepaired:
			share += " at the end"
		}
		var judgments []string
		for k, g := range s.goals {
			f := s.Goal.Points[i].Findings[k]
			text := string(f.Judgment)
			switch g.quantity.ID { // the finding's value is never rounded to the goal
			case metrics.ByTimeID:
				share = f.Value
			case metrics.YearlyDowntimeID:
				if !r.Unrepaired {
					downtime = strings.Replace(f.Value, " a year", "", 1)
				}
			default:
				text += ": " + f.Value
			}
			judgments = append(judgments, text)
		}
		if r.Estimated && !strings.HasSuffix(share, bySimulation) {
			share += bySimulation
		}
		switch {
		case s.LacksMission():
			row = append(row, MeanLife(r))
		case showsReliability:
			row = append(row, reliabilityOf(r), share, downtime, weakest(r))
		default:
			row = append(row, share, downtime, weakest(r))
		}
		rows = append(rows, append(row, judgments...))
	}
	return rows
}

const bySimulation = ", by simulation"

func valueOf(level string) string {
	_, value, _ := strings.Cut(level, "=")
	return value
}

// ResultFiles returns the files of the chosen point, the drawing, the table and the plot of the points, and the report.
// The summary and the manifest come last.
func (s *Study) ResultFiles() ([]result.File, error) {
	files, err := s.Report.ResultFiles(s.Chosen.Source)
	if err != nil {
		return nil, err
	}
	files = slices.DeleteFunc(files, func(f result.File) bool { return f.Name == "summary.json" || f.Name == result.ManifestName })
	files = append(files, fallback.Or("diagram", s.drawing)...)
	files = append(files, fallback.Or("survival", s.survivalPlot)...)
	if s.Varied != nil {
		files = append(files, result.File{Name: "points.csv", Data: s.pointsTable()})
		files = append(files, fallback.Or("points", s.plot)...)
	}
	files = append(files, result.File{Name: "report.html", Data: s.document(files).HTML()})
	s.Files = append(result.Names(files), "summary.json", result.ManifestName)
	files = append(files, result.File{Name: "summary.json", Data: result.Indented(s)})
	m := result.Manifest{Format: result.ManifestFormat, Version: scenario.Version, Scenario: s.Name, Seed: s.Seed, Set: []string{}, Digest: s.Digest}
	m.Files = result.Listing(files)
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(m)}), nil
}

// pointsTable returns a CSV table with a row for each point.
func (s *Study) pointsTable() []byte {
	exact := func(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }
	head := []string{"point", "availability", "unavailability", "downtime_hours_per_year", "weakest"}
	if s.Unrepaired {
		head = append(head, "mean_unavailability", "first_failure_hours")
	}
	hasReliability := slices.ContainsFunc(s.Varied, func(v variant) bool { return v.Reliability != nil })
	if hasReliability {
		head = append(head, "reliability")
	}
	ifKnown := func(x *float64) string {
		if x == nil {
			return ""
		}
		return exact(*x)
	}
	rows := [][]string{head}
	for _, v := range s.Varied {
		row := []string{v.Label, exact(v.Availability), exact(v.Unavailability), exact(v.DowntimeYear), v.Weakest}
		if s.Unrepaired {
			row = append(row, ifKnown(v.MissionAverage), ifKnown(v.FirstFailure))
		}
		if hasReliability {
			row = append(row, ifKnown(v.Reliability))
		}
		rows = append(rows, row)
	}
	return result.CSV(rows...)
}

// plot draws the metric of the first goal, or else the downtime or the mean life, against the first factor. Each combination
// of the other factors is a series.
func (s *Study) plot() ([]result.File, error) {
	shown := Goal{quantity: metrics.Quantity{ID: metrics.UnavailabilityID}}
	switch {
	case len(s.goals) > 0:
		shown = s.goals[0]
	case s.LacksMission():
		shown.Metric = metrics.FirstFailureID
		shown.quantity, _, _ = metrics.Resolve(shown.Metric)
	}
	key, _, _ := strings.Cut(s.Chosen.Levels[0], "=")
	f := &chart.Figure{X: chart.Axis{Label: key}}
	f.Title = "Downtime by " + key
	period, inPeriod := s.period()
	var hours []float64
	for _, p := range s.points {
		if down := p.timeDown(); !math.IsNaN(down) {
			hours = append(hours, reliability.Downtime(down, period))
		}
	}
	unit, perHour := unitFor(hours...)
	f.Y.Label = "downtime (" + unit + " " + inPeriod + ")"
	scale := period * perHour
	if !shown.limitsUnavailability() {
		f.Title = strings.ReplaceAll(shown.Metric, "_", " ") + " by " + key
		f.Y.Label = fmt.Sprintf("%s (%s)", strings.ReplaceAll(shown.Metric, "_", " "), shown.quantity.Unit)
		scale = 1
	}
	if shown.limitsReliability() { // its complement shows the nines
		f.Title = "Probability of a failure during the mission by " + key
		f.Y.Label = "1 - reliability"
	}
	var series []chart.Points
	lowest, highest := math.Inf(1), 0.0
	for _, p := range s.points {
		if level := valueOf(p.Levels[0]); !slices.Contains(f.X.Categories, level) {
			f.X.Categories = append(f.X.Categories, level)
		}
		y := shown.value(p) * scale
		if !(y > 0) || math.IsInf(y, 1) {
			f.Caption = "Values that are 0, infinite or unknown are left out."
			continue
		}
		lowest = min(lowest, y)
		highest = max(highest, y)
		name := strings.Join(p.Levels[1:], ", ")
		i := slices.IndexFunc(series, func(s chart.Points) bool { return s.Name == name })
		if i < 0 {
			i = len(series)
			series = append(series, chart.Points{Name: name})
		}
		x := float64(slices.Index(f.X.Categories, valueOf(p.Levels[0])))
		estimate := chart.Estimate{X: x, Y: y, Low: y, High: y}
		if shown.quantity.ID == metrics.FirstFailureID && p.Report.FirstHigh != nil {
			estimate.Low, estimate.High = firstFailureBounds(p.Report)
		}
		if shown.limitsReliability() {
			_, low, high := p.Report.Unreliability()
			estimate.Low = min(low, y)
			estimate.High = max(high, y)
		}
		series[i].Data = append(series[i].Data, estimate)
	}
	f.Y.Log = highest > 10*lowest
	for _, points := range series {
		f.Layers = append(f.Layers, points)
	}
	for _, g := range s.goals {
		sameAxis := g.Metric == shown.Metric || g.limitsUnavailability() && shown.limitsUnavailability()
		if sameAxis && g.bound.Limit > 0 {
			f.Layers = append(f.Layers, chart.Rule{Form: "goal: " + g.String(), At: g.bound.Limit * scale})
		}
	}
	return runreport.FigureFiles(f, "points")
}

// document returns the report, with those of its pictures that are among the files.
func (s *Study) document(files []result.File) *report.Document {
	plots := func(names ...string) (figures []report.Figure) {
		for _, f := range files {
			if name := strings.TrimSuffix(f.Name, ".svg"); slices.Contains(names, name) {
				figures = append(figures, report.Figure{Name: name, SVG: f.Data})
			}
		}
		return figures
	}
	answer := report.Section{Heading: "Result", Table: &report.Grid{}, Figures: plots("survival", "points")}
	if s.Goal != nil {
		answer.Text = []string{s.Goal.Line}
	}
	if len(s.Unused) > 0 {
		answer.Text = append(answer.Text, "Note: "+Unused(s.Report)+".")
	}
	rows := s.Table()
	for _, name := range rows[0] {
		answer.Table.Columns = append(answer.Table.Columns, report.Column{Name: name})
	}
	for _, row := range rows[1:] {
		var cells []report.Cell
		for _, text := range row {
			cells = append(cells, report.Cell{Text: text})
		}
		answer.Table.Rows = append(answer.Table.Rows, cells)
	}
	diagram := report.Section{Heading: "Block diagram", Text: fallback.Notes(files), Figures: plots("diagram"), Code: s.Chosen.Source.Text}
	if s.Varied != nil {
		diagram.Heading += " at " + s.Chosen.Label()
	}
	if s.Unrepaired && !s.LacksMission() {
		diagram.Text = append(diagram.Text, "The percentages are the probabilities of being up at the end of the mission.")
	}
	d := &report.Document{Title: s.Name, Sections: []report.Section{answer, diagram, {Heading: "All results", Code: s.Details}}}
	if s.Name == "diagram" { // it was typed, and has no name
		d.Title = "Availability of " + document.Shorten(strings.Join(strings.Fields(s.Chosen.Source.Text), " "), 80)
	}
	if figures := plots("nines", "importance", "convergence", "simulated"); figures != nil {
		d.Sections = append(d.Sections, report.Section{Heading: "Plots", Figures: figures, SideBySide: true})
	}
	return d
}
