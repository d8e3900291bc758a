package runreport

import (
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Sentences capitalizes notes and ends each with a period.
func Sentences(notes []string) []string {
	var list []string
	for _, n := range notes {
		list = append(list, prose.Capitalized(n)+".")
	}
	return list
}

// The explanations of the columns of the table of metrics.
const (
	intervalsAbout = "The 95 % confidence intervals come from the variation between successive parts of this run, and do not account for one-off events such as " +
		"an outage. Counts, extremes and lower bounds have none."
	agreementAbout = "A metric agrees with its expected value if the two are within 4 standard errors."
)

// MeasuresText explains those columns that a report's table of metrics has.
func MeasuresText(measures []result.Measure) []string {
	var list []string
	if slices.ContainsFunc(measures, func(m result.Measure) bool { return m.Low < m.High }) {
		list = append(list, intervalsAbout)
	}
	if slices.ContainsFunc(measures, func(m result.Measure) bool { return !math.IsNaN(m.Expected) }) {
		list = append(list, agreementAbout)
	}
	if text := result.Bounded(measures); text != "" {
		list = append(list, text+".")
	}
	if text := result.Withheld(measures); text != "" {
		list = append(list, text)
	}
	return list
}

// VerdictGrid returns a report's table of verdicts.
func VerdictGrid(verdicts []result.Verdict) *report.Grid {
	g := &report.Grid{Columns: []report.Column{{Name: "check"}, {Name: "verdict"}, {Name: "detail"}}}
	for _, v := range verdicts {
		g.Rows = append(g.Rows, []report.Cell{{Text: v.Label()}, {Text: result.VerdictLabel(v.Verdict), Mark: VerdictMark(v.Verdict)}, {Text: v.Detail}})
	}
	return g
}

// VerdictMark returns how a report highlights a verdict: as good, bad or doubtful.
func VerdictMark(v sim.Verdict) report.Mark {
	switch v {
	case sim.Pass:
		return report.Good
	case sim.Unseen, sim.Undecided, sim.LimitReached:
		return report.Doubt
	}
	return report.Bad
}

// LargestPicture is the size in bytes of the largest image that a report embeds. A larger one is only saved as a file.
const LargestPicture = 2 << 20

// RunFigures returns the SVG files as figures for a report, with the space-time diagram last.
func RunFigures(files []result.File) []report.Figure {
	var figures, last []report.Figure
	for _, f := range files {
		name, ok := strings.CutSuffix(f.Name, ".svg")
		if !ok || len(f.Data) > LargestPicture {
			continue
		}
		if name == "trace" {
			diagram := report.Figure{Name: name, Caption: "The space-time diagram.", SVG: f.Data}
			if slices.Contains(result.Names(files), PageFile) {
				diagram.Caption += " Step through the recorded trace:"
				diagram.Link = PageFile
			}
			last = append(last, diagram)
			continue
		}
		if name != "logs-question" {
			figures = append(figures, report.Figure{Name: name, Caption: captionOf(name), SVG: f.Data})
		}
	}
	return append(figures, last...)
}

// captionOf says what the picture NAME.svg shows.
func captionOf(name string) string {
	if check, ok := strings.CutPrefix(name, "witness-"); ok {
		return `The operations that violate "` + check + `".`
	}
	switch name {
	case "logs":
		return "The logs from which the run starts. logs-question.svg has them without the answer."
	case "past":
		return "The last events that could have influenced the failure."
	case "likely":
		return "How often the failure recurs in reruns that branch off at each moment."
	case "lanes":
		return "The state of the nodes and of the service over time."
	case "outages":
		return "The lengths of the outages."
	case "clock-skew":
		return "How far the nodes' clocks are apart over time."
	case "load":
		return "Throughput, latency and utilization over time."
	}
	return "From the file " + name + ".svg."
}

// OverridesText returns a report's sentence that lists the overrides, or nil if there are none.
func OverridesText(set []string) []string {
	if len(set) == 0 {
		return nil
	}
	return []string{"With " + strings.Join(set, ", ") + "."}
}
