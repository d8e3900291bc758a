package hunt

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"lightcone/experiments/chart"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/models/reliability"
	"lightcone/sim"
	"lightcone/sim/spell"
	"lightcone/sim/trace"
)

// Odds is the estimated probability of the failure, given the run up to a certain moment.
type Odds struct {
	Seconds  float64 `json:"seconds"`
	Failed   int     `json:"failed"`   // reruns in which the same check failed within the same duration
	Branches int     `json:"branches"` // reruns with new random choices after that moment
}

// moments returns each distinct time of a trace, and the index of its first event.
func moments(t *trace.Trace) (times []sim.Time, firsts []int) {
	for i := range t.Events {
		if e := &t.Events[i]; i == 0 || e.Time > times[len(times)-1] {
			times = append(times, e.Time)
			firsts = append(firsts, i)
		}
	}
	return times, firsts
}

// oddsFigure plots the probability of failure over time. If step is positive, it labels odds[step] with the critical event.
func oddsFigure(check string, odds []Odds, step int, event string) *chart.Figure {
	line := chart.Line{Name: "reruns that fail"}
	for _, o := range odds {
		e := reliability.ClopperPearson(o.Failed, o.Branches, 0.95)
		line.Data = append(line.Data, chart.Estimate{X: o.Seconds, Y: e.Value, Low: e.Low, High: e.High})
	}
	f := &chart.Figure{
		Title:   fmt.Sprintf("Probability over time that %q fails", runs.CheckLabel(check)),
		Caption: fmt.Sprintf("%d reruns from each point, with new random faults, delays and timeouts from there on; 95 %% Clopper-Pearson confidence intervals", search.Branches),
		X:       chart.Axis{Label: "start of the rerun (s)"},
		Y:       chart.Axis{Label: "share of reruns that fail", Max: 1},
		Layers:  []chart.Layer{line},
	}
	if step > 0 {
		f.Layers = append(f.Layers, chart.Notes{Marks: []chart.Note{{At: odds[step].Seconds, Text: spell.Line(event, 60)}}})
	}
	return f
}

// describeMoment describes what happened at the time of a recorded run's event: the faults at that instant or, if there
// are none, that event.
func describeMoment(o *scenario.Outcome, first int) string {
	t := o.Trace
	var faults []string
	for k := first; k < len(t.Events) && t.Events[k].Time == t.Events[first].Time; k++ {
		if kind := t.Events[k].Kind; kind.Fault() && kind != sim.Drop && kind != sim.WriteLost {
			faults = append(faults, t.NamedSentence(k, o.Picture.Names))
		}
	}
	return namingClients(o.Plan.Scenario, cmp.Or(strings.Join(faults, "; "), t.NamedSentence(first, o.Picture.Names)))
}

var nodeID = regexp.MustCompile(`\bn\d+\b`)

// namingClients replaces the node IDs of clients in a text, such as n4, with their names in a history, such as client c4.
func namingClients(s *scenario.Scenario, text string) string {
	if s.System() != nil {
		return text // a system has its own names
	}
	return nodeID.ReplaceAllStringFunc(text, func(name string) string {
		if id, _ := strconv.Atoi(name[1:]); id >= s.NodeCount() && id < s.Population() {
			return "client c" + name[1:]
		}
		return name
	})
}
