package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/draw/chart"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim/measure"
)

// OutageFigure plots the share of outages that last longer than a given time, grouped by their main cause.
func OutageFigure(r *measure.Report, caption string) ([]result.File, error) {
	var seconds []float64
	for i := range r.Outages {
		seconds = append(seconds, r.Outages[i].Length().Seconds())
	}
	unitName, scale := readable.TimeUnit("s", seconds...)
	groups := map[string][]float64{}
	for i := range r.Outages {
		o := &r.Outages[i]
		name := mainTerm(o)
		if o.Parts == nil && r.Term(measure.Stall) > 0 { // only the stalls have a cause
			name = measure.Unaccounted.String()
		}
		groups[name] = append(groups[name], scale*seconds[i])
	}
	f := &chart.Figure{
		Title:   "Distribution of outage durations",
		Caption: fmt.Sprintf("%s; %s in %s", caption, prose.Count(len(r.Outages), "outage"), roundly(r.Length())),
		X:       chart.Axis{Label: "outage duration (" + unitName + ")", Log: true},
		Y:       chart.Axis{Label: "share of outages that last longer", Log: true},
	}
	for _, name := range termOrder(groups) {
		f.Layers = append(f.Layers, chart.CDF{Name: fmt.Sprintf("%s (%d)", name, len(groups[name])), Values: groups[name], Complement: true})
	}
	return FigureFiles(f, "outages")
}

// mainTerm returns the cause of the longest part of an outage.
func mainTerm(o *measure.Outage) string {
	if len(o.Parts) == 0 {
		return "all"
	}
	return slices.MaxFunc(o.Parts, func(a, b measure.Part) int { return cmp.Compare(a.Length(), b.Length()) }).Term.String()
}

// termOrder returns the names of the groups in the order of measure.Terms.
func termOrder(groups map[string][]float64) []string {
	var names []string
	for _, t := range append(measure.Terms(), measure.Stall, measure.Unaccounted) {
		if _, ok := groups[t.String()]; ok {
			names = append(names, t.String())
		}
	}
	if _, ok := groups["all"]; ok {
		names = append(names, "all")
	}
	return names
}

// roundly formats a duration roughly, such as 3h12m, 40 days or 2.5 years. A year has 365 days.
func roundly(d time.Duration) string {
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	switch {
	case d == year:
		return "1 year"
	case d > year:
		return fmt.Sprintf("%.3g years", d.Hours()/year.Hours())
	case d >= 2*day:
		return fmt.Sprintf("%.3g days", d.Hours()/day.Hours())
	case d >= 10*time.Minute:
		return d.Round(time.Minute).String()
	}
	return d.Round(time.Millisecond).String()
}

// Brief formats a duration with three significant digits.
func Brief(d time.Duration) string {
	switch {
	case d >= time.Hour:
		return fmt.Sprintf("%.3gh", d.Hours())
	case d >= time.Minute:
		return fmt.Sprintf("%.3gmin", d.Minutes())
	case d >= time.Second:
		return fmt.Sprintf("%.3gs", d.Seconds())
	}
	if d >= 10*time.Microsecond {
		return fmt.Sprintf("%.3gms", float64(d)/float64(time.Millisecond))
	}
	return d.String()
}

// BlameText names the faults that were active when an outage began.
func BlameText(o *measure.Outage) string {
	var names []string
	for _, f := range o.Blame {
		names = append(names, f.Text)
	}
	return strings.Join(names, "; ")
}

// TermsText lists the causes of an outage with the seconds attributed to each.
func TermsText(o *measure.Outage) string {
	var list []string
	for _, part := range o.Parts {
		list = append(list, fmt.Sprintf("%v %s", part.Term, Nanoseconds(part.Length())))
	}
	return strings.Join(list, "; ")
}

// Nanoseconds formats a duration in seconds, to the nanosecond.
func Nanoseconds(d time.Duration) string {
	text := fmt.Sprintf("%d.%09d", d/time.Second, d%time.Second)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
