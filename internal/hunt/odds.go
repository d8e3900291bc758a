package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/chart"
	"lightcone/internal/search"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/internal/text/spell"
	"lightcone/models/reliability"
	"lightcone/sim"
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
	var end float64
	for _, o := range odds {
		end = max(end, o.Seconds)
	}
	unit := readable.AxisUnitFor("s", end)
	line := chart.Line{Name: "reruns that fail"}
	for _, o := range odds {
		e := reliability.ClopperPearson(o.Failed, o.Branches, 0.95)
		line.Data = append(line.Data, chart.Estimate{X: unit.Scale * o.Seconds, Y: e.Value, Low: e.Low, High: e.High})
	}
	f := &chart.Figure{
		Title:   fmt.Sprintf("Probability over time that %q fails", runs.CheckLabel(check)),
		Caption: fmt.Sprintf("%d reruns from each point, with new random faults, delays and timeouts from there on; 95 %% confidence intervals", search.Branches),
		X:       chart.Axis{Label: unit.Label("start of the rerun")},
		Y:       chart.Axis{Label: "share of reruns that fail", Max: 1},
		Layers:  []chart.Layer{line},
	}
	if step > 0 {
		f.Layers = append(f.Layers, chart.Notes{Marks: []chart.Note{{At: unit.Scale * odds[step].Seconds, Text: spell.Line(event, 60)}}})
	}
	return f
}

// describeMoment describes what happened at the time of a recorded run's event: the faults at that instant or, if there
// are none, the first other event.
func describeMoment(o *scenario.Outcome, first int) string {
	t := o.Trace
	var faults []string
	var other string
	for i := first; i < len(t.Events) && t.Events[i].Time == t.Events[first].Time; i++ {
		switch e := &t.Events[i]; {
		case faultwords.Announces(e.Action()): // the fault itself follows
		case isInjected(e.Kind):
			faults = append(faults, describeFault(o, i))
		case other == "":
			other = t.NamedSentence(i, o.Picture.Names)
		}
	}
	faults = slices.Compact(faults) // one partition may consist of several cuts, which heal together
	return namingClients(o.Plan.Scenario, cmp.Or(strings.Join(faults, "; "), other))
}

// isInjected reports whether events of a kind start or end a fault. The effects of a fault on a message or a write do not.
func isInjected(k sim.Kind) bool {
	switch k {
	case sim.Drop, sim.WriteLost, sim.Held, sim.Released:
		return false
	}
	return k.Fault()
}

// describeFault describes the event at which a fault starts or ends, in the words of the summary's other lines.
func describeFault(o *scenario.Outcome, event int) string {
	switch e := &o.Trace.Events[event]; {
	case o.Plan.Scenario.System() != nil:
	case e.Kind == sim.Custom:
		return faultwords.Teller{}.Clause(e.Node, e.Action(), e.Text, e.Impairment)
	case e.Kind == sim.CutMade && e.Cut != nil:
		return faultwords.Teller{}.Action(*e.Cut)
	case e.Kind == sim.CutHealed:
		return "a partition heals"
	case e.Kind == sim.Recovered:
		return e.Node.String() + " restarts"
	}
	return o.Trace.NamedSentence(event, o.Picture.Names)
}

// namingClients replaces the node IDs of clients in a text, such as n4, with their names in a history, such as client c4.
func namingClients(s *scenario.Scenario, text string) string {
	if s.System() != nil {
		return text // a system has its own names
	}
	return prose.NodeID.ReplaceAllStringFunc(text, func(name string) string {
		if id, _ := strconv.Atoi(name[1:]); isClient(s, sim.NodeID(id)) {
			return "client c" + name[1:]
		}
		return name
	})
}

func isClient(s *scenario.Scenario, id sim.NodeID) bool {
	return int(id) >= s.NodeCount() && int(id) < s.Population()
}
