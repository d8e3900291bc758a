package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/document"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario/internal/notes"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// unrepaired returns a note if the mean time to repair omits an ongoing outage that is longer than all completed ones.
func (o *Outcome) unrepaired() string {
	if o.Served == nil || len(o.Served.Outages) < 2 {
		return ""
	}
	rest, last := o.Served.Outages, o.Served.Outages[len(o.Served.Outages)-1]
	rest = slices.DeleteFunc(slices.Clone(rest[:len(rest)-1]), func(a measure.Outage) bool { return a.Begun })
	if !last.Open || len(rest) == 0 || slices.ContainsFunc(rest, func(a measure.Outage) bool { return a.Length() >= last.Length() }) {
		return ""
	}
	return fmt.Sprintf("the mean time to repair covers only outages that ended; the longest outage, %v so far, is still going on at the end of the run", last.Length().Round(time.Millisecond))
}

// NoAnswer is the note for a run in which no client got a response.
const NoAnswer = notes.NoAnswer

// clients returns what the notes on the run's clients are based on.
func (o *Outcome) clients() notes.Clients {
	c := notes.Clients{History: o.History, Waits: o.waits, From: sim.Time(o.Plan.Scenario.WarmUp), End: o.Result.Now}
	if o.Plan.Scenario.Clients != nil {
		c.Timeout = o.Plan.patience()
	}
	return c
}

// unanswered returns a caveat if no client got a response, either at all or during a fault.
func (o *Outcome) unanswered() []notes.Caveat {
	if o.Silent() {
		return notes.Silent(o.Asked())
	}
	if len(o.History) == 0 || o.Plan.window != nil {
		return nil
	}
	return o.clients().Untested(fault.Excused(o.Plan.Happened(), o.Plan.Config.Nodes, 0, o.Result.Now))
}

// Silent reports whether clients sent requests and got no successful response at all.
func (o *Outcome) Silent() bool {
	for i := range o.History {
		if o.History[i].Outcome == check.OK {
			return false
		}
	}
	return o.Asked() > 0 && o.Account.Answered == 0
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

// Covered adds "in the whole run" to the unit of a metric that includes the warm-up, if the scenario has one.
func (o *Outcome) Covered(m result.Measure) result.Measure {
	if m.WholeRun && o.Plan.Scenario.WarmUp > 0 {
		m.Unit = strings.TrimSpace(m.Unit + " in the whole run")
	}
	return m
}

// from returns a note if availability was measured from a later time than the scenario specified.
func (o *Outcome) from() string {
	if o.Served == nil || o.Plan.Scenario.Availability.WarmUp == 0 || o.Served.From <= sim.Time(max(o.Plan.Scenario.Availability.WarmUp, o.Plan.Scenario.WarmUp)) {
		return ""
	}
	return fmt.Sprintf("availability is measured from %v on, since until then the nodes had never all been up at once (availability.warm-up)", o.Served.From)
}
