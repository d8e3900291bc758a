package runreport

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/draw/chart"
	"lightcone/internal/draw/zoom"
	"lightcone/internal/input/document"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/text/readable"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Lanes is a timeline plot of a run, with one lane for the service and one for each node. It shows when each was up,
// and the faults behind each outage.
type Lanes struct {
	Title, Caption string
	Report         *measure.Report
	Faults         fault.Plan
	Names          []string
	Role           string           // the name of the leading role; "" if there is none
	Leads          [][]measure.Span // like Report.Nodes: when each has had that role; nil if that is not known
}

// shownOutages is the number of outages that fit in a plot with their labels.
const shownOutages = 10

// span returns the part of the run to draw, which has at most shownOutages outages. If all outages are short and close
// together, it is the time around them.
func (l *Lanes) span() measure.Span {
	s := l.Report.Span
	if o := l.Report.Outages; len(o) > shownOutages {
		s.To = min(s.To, o[shownOutages].From)
		return s
	}
	var outages []zoom.Span
	for _, o := range l.Report.Outages {
		outages = append(outages, zoom.Span{From: o.From, To: o.To})
	}
	if windows := zoom.Around(zoom.Span{From: s.From, To: s.To}, outages); len(windows) == 1 {
		return measure.Span{From: windows[0].From, To: windows[0].To}
	}
	return s
}

// shownNodes is the number of nodes that fit in a plot.
const shownNodes = 30

// shown returns the nodes that get a lane, in ascending order. It prefers those that were down or paused longest.
func (l *Lanes) shown(s measure.Span) []int {
	nodes, downtime := make([]int, len(l.Names)), make([]sim.Time, len(l.Names))
	for i := range nodes {
		nodes[i] = i
		for _, d := range slices.Concat(l.Report.Nodes[i].Down, l.Report.Nodes[i].Paused) {
			downtime[i] += max(0, min(d.To, s.To)-max(d.From, s.From))
		}
	}
	slices.SortStableFunc(nodes, func(a, b int) int { return cmp.Compare(downtime[b], downtime[a]) })
	return slices.Sorted(slices.Values(nodes[:min(len(nodes), shownNodes)]))
}

// Files renders the figure as name.svg and name.png.
func (l *Lanes) Files(name string) ([]result.File, error) {
	s := l.span()
	unit := readable.AxisUnitFor("s", Seconds(s.To))
	in := func(t sim.Time) float64 { return unit.Scale * Seconds(t) }
	caption := l.Caption + "; each outage is labeled with the faults active at its start, and its duration"
	switch {
	case len(l.Report.Outages) > shownOutages:
		caption += fmt.Sprintf("; the first %d of %d outages", shownOutages, len(l.Report.Outages))
	case s != l.Report.Span:
		caption += "; no other outage in " + Brief(l.Report.To.Sub(0))
	}
	bands := l.bands(s, in)
	if i := slices.IndexFunc(bands.Spans, func(b chart.Band) bool { return b.To > in(s.To) }); i >= 0 {
		caption += fmt.Sprintf("; the %s goes on until %s", bands.Name, Brief(time.Duration(bands.Spans[i].To/unit.Scale*float64(time.Second))))
	}
	x := chart.Axis{Label: unit.Label("time"), Min: in(s.From), Max: in(s.To)}
	if x.Max <= x.Min {
		x.Max = x.Min + 1
	}
	all := chart.Lanes{Spans: l.service(s, in), Role: l.Role}
	names := []string{"service"}
	for _, i := range l.shown(s) {
		all.Spans = append(all.Spans, l.node(i, len(names), s, in)...)
		names = append(names, l.Names[i])
	}
	if len(l.Names) > shownNodes {
		caption += fmt.Sprintf("; the %d of %d nodes that were down or paused longest", shownNodes, len(l.Names))
	}
	layers := []chart.Layer{bands, all}
	if notes := l.causes(s, in); len(notes.Marks) > 0 {
		layers = append(layers, notes)
	}
	return FigureFiles(&chart.Figure{Title: l.Title, Caption: caption, X: x, Y: chart.Axis{Categories: names}, Layers: layers}, name)
}

// bands shades the faults that the lanes of the nodes do not show.
func (l *Lanes) bands(s measure.Span, in func(sim.Time) float64) chart.Bands {
	bands := chart.Bands{Name: "partition", Spans: divisions(l.Faults, s.From, s.To, in)}
	slowdowns := slices.DeleteFunc(outage.Slowdowns(l.Faults, l.Report.Span), func(slow outage.Slowdown) bool {
		return slow.To <= s.From || slow.From >= s.To
	})
	if len(slowdowns) == 0 {
		return bands
	}
	names := outage.Names(slowdowns)
	if len(bands.Spans) > 0 {
		names = append(names, bands.Name)
	}
	bands.Name = strings.Join(names, " or ")
	for _, slow := range slowdowns {
		if band := (chart.Band{From: in(slow.From), To: in(slow.To)}); !slices.Contains(bands.Spans, band) {
			bands.Spans = append(bands.Spans, band)
		}
	}
	return bands
}

// service returns the spans of the first lane, which shows when the service was up.
func (l *Lanes) service(s measure.Span, in func(sim.Time) float64) (spans []chart.Span) {
	at := s.From
	for _, o := range l.Report.Outages {
		if o.From >= s.To {
			break
		}
		spans = append(spans, chart.Span{From: in(at), To: in(o.From), State: chart.Serving}, chart.Span{From: in(o.From), To: in(min(o.To, s.To)), State: chart.Outage})
		at = o.To
	}
	if at < s.To {
		spans = append(spans, chart.Span{From: in(at), To: in(s.To), State: chart.Serving})
	}
	return spans
}

// node returns the spans in which a node was up, leading, down or paused.
func (l *Lanes) node(i, lane int, s measure.Span, in func(sim.Time) float64) []chart.Span {
	spans := []chart.Span{{Lane: lane, From: in(s.From), To: in(s.To), State: chart.Up}}
	add := func(list []measure.Span, state chart.State) {
		for _, d := range list {
			if d.From < s.To && d.To >= s.From {
				spans = append(spans, chart.Span{Lane: lane, From: in(max(d.From, s.From)), To: in(min(d.To, s.To)), State: state})
			}
		}
	}
	if i < len(l.Leads) {
		add(l.Leads[i], chart.Leading)
	}
	add(l.Report.Nodes[i].Down, chart.Down)
	add(l.Report.Nodes[i].Paused, chart.Paused)
	return spans
}

// faultName matches the name by which a plan heals a fault.
var faultName = regexp.MustCompile(` as [^ ;]+`)

// cutName matches a partition or its end, with the name that the plan has given it.
var cutName = regexp.MustCompile(`\b(cut|heal) ([^ ;]+)`)

// inWords replaces the plan's own names in a list of the faults up to some time.
func (l *Lanes) inWords(faults string, until sim.Time) string {
	return cutName.ReplaceAllStringFunc(faultName.ReplaceAllString(faults, ""), func(text string) string {
		verb, name, _ := strings.Cut(text, " ")
		if verb == "heal" {
			return "a repair"
		}
		for _, e := range slices.Backward(l.Faults) {
			if cut, ok := e.Action.(sim.Cut); ok && cut.Name == name && e.Time <= until {
				return "partition of " + faultwords.Teller{}.Nodes(cut.From) + " from " + faultwords.Teller{}.Nodes(cut.To)
			}
		}
		return "partition"
	})
}

// causes labels each outage with its faults.
func (l *Lanes) causes(s measure.Span, in func(sim.Time) float64) (notes chart.Notes) {
	for i := range l.Report.Outages {
		o := &l.Report.Outages[i]
		if o.From >= s.To {
			break
		}
		label := document.Shorten(l.inWords(BlameText(o), o.From), 60)
		switch {
		case label == "" && o.After != "":
			label = "after " + l.inWords(o.After, o.From)
		case label == "":
			label = "no fault"
		}
		if mainTerm(o) == measure.Stall.String() {
			label = "stall: " + label
		}
		notes.Marks = append(notes.Marks, chart.Note{At: in(o.From), Text: fmt.Sprintf("%s (%s)", label, Brief(o.Length()))})
	}
	return notes
}
