package overview

import (
	"fmt"
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
	"lightcone/models/dist"
	"lightcone/sim"
	"lightcone/sim/measure"
)

const (
	maxLanes = 12 // with more components, only the system gets a lane
	fewSpans = 40 // with more periods of downtime, a lane of the whole run is too crowded to read
)

// Availability shows when the system and its components were down. Its times are those of the diagram.
type Availability struct {
	Says              string
	Measured, Formula string // Formula is "" without availability.works
	Works             string // as in the scenario
	Diagram           *Block // nil if Works cannot be drawn
	Compressed        bool   // the run skips idle time, so the lanes exaggerate the share of downtime

	From       sim.Time // when the measurement starts
	System     Lane
	Components []Lane
	Longest    *measure.Span // nil without outages

	// Downtime is set if the lanes are too crowded to show the whole run. It holds the system's share of downtime in
	// equal parts of the run.
	Downtime []float64
}

// Lane lists the periods in which a component or the system was down.
type Lane struct {
	Name string
	Down []measure.Span
}

func availabilityOf(o *scenario.Outcome) *Availability {
	s := o.Plan.Scenario
	a := &Availability{
		Works:      s.Availability.Works,
		Compressed: s.Availability.Window > 0,
		From:       o.Simulated.From,
		System:     Lane{Name: "system"},
	}
	longest := 0
	for i, outage := range o.Simulated.Outages {
		a.System.Down = append(a.System.Down, outage.Span)
		if outage.Length() > a.System.Down[longest].Length() {
			longest = i
		}
	}
	if len(a.System.Down) > 0 && !a.Compressed { // compression changes which outage is the longest
		a.Longest = new(a.System.Down[longest])
	}
	if a.Works != "" {
		a.addComponents(s, o.Simulated)
	}
	crowded := func(l Lane) bool { return len(l.Down) > fewSpans }
	if crowded(a.System) || slices.ContainsFunc(a.Components, crowded) {
		a.Downtime = downtimeOf(o.Simulated)
	}
	a.describe(o)
	return a
}

func (a *Availability) addComponents(s *scenario.Scenario, r *measure.Report) {
	d, _ := s.Availability.Diagram(s.NodeCount(), scenario.AlwaysUp) // validated when the scenario was read
	a.Diagram = blocksOf(d)
	if len(d.Parts()) > maxLanes {
		return
	}
	for _, part := range d.Parts() {
		node := r.Nodes[nodeOf(part.Name)]
		a.Components = append(a.Components, Lane{part.Name, slices.Concat(node.Down, node.Paused)})
	}
}

func downtimeOf(r *measure.Report) []float64 {
	shares := make([]float64, columns)
	width := r.To/columns + 1
	for i := range shares {
		from := sim.Time(i) * width
		shares[i] = float64(r.DownIn(measure.Span{From: from, To: from + width})) / float64(width)
	}
	return shares
}

// Clip limits crowded lanes to a period, because a long run can have millions of outages.
func (a *Availability) Clip(from, to sim.Time) {
	if a.Downtime == nil {
		return
	}
	outside := func(s measure.Span) bool { return s.To < from || s.From > to }
	a.System.Down = slices.DeleteFunc(a.System.Down, outside)
	for i := range a.Components {
		a.Components[i].Down = slices.DeleteFunc(a.Components[i].Down, outside)
	}
}

// describe puts the run's availability metric into words.
func (a *Availability) describe(o *scenario.Outcome) {
	m, _ := metricOf(o, result.ByTimeName) // every run that measures availability has it
	a.Says = fmt.Sprintf("The system was up %s of the time, with %s.", availabilityPercent(m.Value), outagesOf(o.Served))
	a.Measured = availabilityPercent(m.Value)
	hasFormula := !math.IsNaN(m.Expected)
	switch {
	case !math.IsNaN(m.Low) && !math.IsNaN(m.High):
		a.Measured += fmt.Sprintf(" (%s confidence interval: %s to %s)", availabilityPercent(m.Level), availabilityPercent(m.Low), availabilityPercent(m.High))
	case hasFormula:
		a.Measured += " (too few outages for a confidence interval)"
	}
	switch {
	case hasFormula:
		a.Says += fmt.Sprintf(" The formula gives %s in the long run.", availabilityPercent(m.Expected))
		a.Formula = availabilityPercent(m.Expected)
	case a.Works != "":
		a.Formula = "applies only if all faults are independent random crashes"
	}
	if hasFormula && a.Diagram != nil {
		if text, ok := a.Diagram.formula(nodeAvailabilities(o.Plan.Scenario), map[int]bool{}); ok {
			a.Formula += " = " + text
		}
	}
}

func outagesOf(r *measure.Report) string {
	longest := r.Intervals().Longest()
	length := Roughly(sim.Time(longest.Duration))
	if longest.AtLeast {
		length = "at least " + length
	}
	switch len(r.Outages) {
	case 0:
		return "no outage"
	case 1:
		return "1 outage of " + length
	}
	return prose.Count(len(r.Outages), "outage") + "; the longest lasted " + length
}

// nodeAvailabilities returns MTTF / (MTTF + MTTR) for each node. All faults must be random crashes, at most one for each
// node, as they are if the availability metric has an expected value.
func nodeAvailabilities(s *scenario.Scenario) []float64 {
	available := slices.Repeat([]float64{1}, s.NodeCount())
	for _, f := range s.Faults {
		targets := f.Nodes
		if f.Node != nil {
			targets = []document.NodeRef{*f.Node}
		}
		mttf := dist.Mean(f.Up.Dist)
		mttr := dist.Mean(f.Down.Dist)
		for id := range available {
			if targets == nil || slices.Contains(targets, document.NodeRef(id)) {
				available[id] = 1 - mttr/(mttf+mttr)
			}
		}
	}
	return available
}
