package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/input/document"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
)

// NoAnswer is the note for a run in which no client got a response.
const NoAnswer = notes.NoAnswer

// clients returns what the notes on the run's clients are based on.
func (o *Outcome) clients() notes.Clients {
	c := notes.Clients{History: o.History, Waits: o.waits, From: sim.Time(o.Plan.Scenario.WarmUp), End: o.Result.Now}
	if o.Plan.Scenario.Clients != nil {
		c.Timeout = o.Plan.Scenario.Clients.patience()
	}
	return c
}

// unanswered returns a caveat if no client got a response, either at all or during a fault.
func (o *Outcome) unanswered() []caveats.Note {
	if o.Silent() {
		return notes.Silent(o.Asked())
	}
	if len(o.History) == 0 || o.Plan.window != nil {
		return nil
	}
	return o.clients().Untested(fault.Excused(o.Plan.Happened(), o.Plan.Config.Nodes, 0, o.Result.Now))
}

// Note adds a caveat to a run. kind is the text without the details of the run, by which hunts and sweeps count it.
func (o *Outcome) Note(kind, text string) { o.AddNote(caveats.FromText(text).CountedAs(kind)) }

// AddNote is like [Outcome.Note] for lightcone's own packages, whose notes state their class.
func (o *Outcome) AddNote(note caveats.Note) { o.caveats = append(o.caveats, note) }

// Silent reports whether clients sent requests and got no successful response at all, or did nothing.
func (o *Outcome) Silent() bool {
	for i := range o.History {
		if o.History[i].Outcome == check.OK {
			return false
		}
	}
	return o.Account.Idle || o.Asked() > 0 && o.Account.Answered == 0
}

// markNothingToCheck changes the verdict of a history check from pass to not reached if it had nothing to check, such as no
// response or no append.
func (o *Outcome) markNothingToCheck() {
	why := ""
	if o.Silent() {
		why = fmt.Sprintf("0 of %s got a response", document.Counting(len(o.History), "operation"))
	}
	for i := range o.Verdicts {
		v := &o.Verdicts[i]
		if v.Verdict != sim.Pass || !isHistoryCheck(v.Name) || o.Plan.Scenario.Clients == nil { // a property may have the same name as a history check
			continue
		}
		if reason := cmp.Or(why, o.clients().NothingFor(v.Name)); reason != "" {
			v.Verdict, v.Detail = sim.Unseen, "nothing to check: "+reason
		}
	}
}

// Covered returns a metric as a table shows it. It adds "in the whole run" to the unit of a metric that includes the warm-up,
// if the scenario has one, and replaces the name with the study's label for it.
func (o *Outcome) Covered(m result.Measure) result.Measure {
	m.Name = cmp.Or(o.labels[m.Name], m.Name)
	if m.WholeRun && o.Plan.Scenario.WarmUp > 0 {
		m.Unit = strings.TrimSpace(m.Unit + " in the whole run")
	}
	return m
}

// metricCaveats returns what the run's metrics leave out or cannot tell.
func (o *Outcome) metricCaveats() (list []caveats.Note) {
	for _, m := range o.Measures {
		// A protocol that watches its own failovers has a metric for their downtime. What that leaves out needs no note, since
		// availability by time leads, and includes the stalls.
		if m.Note == "" || o.Plan.Instance.MeasuresDamage && m.Name == "downtime" {
			continue
		}
		note := caveats.FromText(m.Note)
		hasClass := slices.ContainsFunc(o.caveats, func(added caveats.Note) bool { return added.Text == note.Text })
		if !hasClass {
			list = append(list, note)
		}
	}
	s := o.Plan.Scenario
	if o.Served == nil || s.availability().Works != "" { // a block diagram means just what it says
		return list
	}
	list = append(list, notes.LateStart(o.Served, s.availabilityFrom())...)
	if s.seesStalls() && !o.Plan.declaresService() && len(o.Plan.Faults) > 0 {
		list = append(list, outage.OnlyStalls(s.Protocol))
	}
	if s.Clients != nil && s.Availability == nil { // such a run also shows what its clients saw
		return list
	}
	if s.Hosts() != nil { // the outages of programs come from their clients' history
		return list
	}
	lossy := s.Network.LosesMessages() && !s.losesEveryRequest()
	if t := s.Network.Timing; t != nil && !t.EarlyLoss { // the timing model delivers every message
		lossy = false
	}
	return append(list, o.clients().Omissions(o.Served, lossy, o.Measures)...)
}
