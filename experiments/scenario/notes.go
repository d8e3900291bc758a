package scenario

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/document"
	"lightcone/experiments/result"
	"lightcone/models/fault"
	"lightcone/protocols/meter"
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

// Notes for runs whose client history has too little in it to check.
const (
	NoAnswer     = "no client had an answer: what clients saw could not be judged"
	noneAsked    = "no operation was started during a fault, so the client history says nothing about the faults"
	noneAnswered = "no operation both started and completed during a fault, so the client history tests only the time before and after"
)

// unanswered returns a caveat if no client got a response, either at all or during a fault. A response that was in
// flight when the fault began does not count.
func (o *Outcome) unanswered() caveat {
	if o.Silent() {
		return caveat{NoAnswer, fmt.Sprintf("0 of %s got a response, so the client history could not be checked", document.Counting(o.Asked(), "operation"))}
	}
	if len(o.History) == 0 {
		return caveat{}
	}
	var faulty fault.Spans
	if o.Plan.window == nil {
		faulty = fault.Excused(o.Plan.Happened(), o.Plan.Config.Nodes, 0, o.Result.Now)
	}
	calm := faulty.Total() == 0
	asked, during := calm, calm
	for i := range o.History {
		op := &o.History[i]
		ok := op.Outcome == check.OK
		within := faulty.Contains(op.Invoke)
		asked = asked || within
		during = during || ok && within && faulty.Contains(op.Return)
		if asked && during {
			return caveat{}
		}
	}
	switch {
	case !asked:
		return caveat{noneAsked, noneAsked}
	case !during:
		return caveat{noneAnswered, noneAnswered}
	}
	return caveat{}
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
		if reason := cmp.Or(why, o.nothingFor(v.Name)); reason != "" {
			v.Verdict, v.Detail = sim.Unseen, "nothing to check: "+reason
		}
	}
}

// nothingFor says which kind of operation a check needs that the history lacks. It returns "" if the check had
// something to check.
func (o *Outcome) nothingFor(name string) string {
	did := func(is func(*check.Operation) bool) bool {
		for i := range o.History {
			if op := &o.History[i]; op.Outcome != check.Failed && is(op) {
				return true
			}
		}
		return false
	}
	switch {
	case name == "effects-once" && !did(func(op *check.Operation) bool { return op.Op.Kind == check.Append }):
		return "no client appended anything (clients.workload.mix)"
	case name == "convergence" && !did(func(op *check.Operation) bool { return op.Op.Kind != check.Get }):
		return "no client wrote anything (clients.workload.mix)"
	case name != "effects-once" && name != "convergence" && !did(tells):
		return "no client read a key's value (clients.workload.mix)"
	}
	return ""
}

// tells reports whether an operation's response reveals anything about the state.
func tells(op *check.Operation) bool {
	return op.Outcome == check.OK && (op.Op.Kind == check.Get || op.Op.Kind == check.CompareAndSwap || op.Op.Kind == check.Delete)
}

// Covered adds "in the whole run" to the unit of a metric that includes the warm-up, if the scenario has one.
func (o *Outcome) Covered(m result.Measure) result.Measure {
	if m.WholeRun && o.Plan.Scenario.WarmUp > 0 {
		m.Unit = strings.TrimSpace(m.Unit + " in the whole run")
	}
	return m
}

// since returns a note on operations from the warm-up that are still pending, since no metric counts them.
func (o *Outcome) since() string {
	n, from := 0, sim.Time(o.Plan.Scenario.WarmUp)
	if from == 0 || len(o.waits) == 0 {
		return ""
	}
	soon := min(o.Plan.patience(), meter.AnswersTake(o.History, o.waits))
	for i, w := range o.waits {
		if o.History[i].Invoke < from && w.UnderWay && w.Length() >= soon {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return document.Counting(n, "operation") + " from the warm-up had no response by the end of the run; the metrics count only operations started after the warm-up"
}

// from returns a note if availability was measured from a later time than the scenario specified.
func (o *Outcome) from() string {
	if o.Served == nil || o.Plan.Scenario.Availability.WarmUp == 0 || o.Served.From <= sim.Time(max(o.Plan.Scenario.Availability.WarmUp, o.Plan.Scenario.WarmUp)) {
		return ""
	}
	return fmt.Sprintf("availability is measured from %v on, since until then the nodes had never all been up at once (availability.warm-up)", o.Served.From)
}

// slowAnswers returns an explanatory note if the uptime seen by clients is much lower than the success rate of their
// operations.
func (o *Outcome) slowAnswers() string {
	value := func(name string) float64 {
		if i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == name }); i >= 0 {
			return o.Measures[i].Value
		}
		return math.NaN()
	}
	const gap = 0.05
	available, served := value(meter.AvailabilityName), value(meter.ServedName)
	if !(available-served > gap) {
		return ""
	}
	slow, patience := 0, o.Plan.patience()
	for i, w := range o.waits {
		if op := &o.History[i]; op.Outcome == check.OK && w.Length() > patience && op.Invoke >= sim.Time(o.Plan.Scenario.WarmUp) {
			slow++
		}
	}
	why := "an unanswered operation counts as one failure, however long its client waited"
	if slow > 0 {
		why = fmt.Sprintf("%s took longer than the clients' timeout of %v to succeed, and that waiting counts as not served", document.Counting(slow, "operation"), patience)
	}
	return fmt.Sprintf("%.1f %% of operations succeeded, but clients were served for %.1f %% of the time: %s", 100*available, 100*served, why)
}

// waiting returns a note that explains how operations pending at the end are counted. It returns one only if they form a
// backlog, or if they have waited unusually long but do not count as unanswered yet.
func (o *Outcome) waiting() string {
	if len(o.waits) == 0 {
		return ""
	}
	if meter.Backlogged(o.waits) {
		return "the run ends with a backlog, so every pending operation counts as unanswered"
	}
	n, longest, patience := 0, time.Duration(0), o.Plan.patience()
	for i, w := range o.waits {
		if l := w.Length(); w.UnderWay && l < patience && o.History[i].Invoke >= sim.Time(o.Plan.Scenario.WarmUp) {
			n, longest = n+1, max(longest, l)
		}
	}
	measured := o.Result.Now.Sub(sim.Time(o.Plan.Scenario.WarmUp))
	if n == 0 || longest < meter.AnswersTake(o.History, o.waits) || longest < measured/10 { // too short to matter
		return ""
	}
	return fmt.Sprintf("%s had been pending for up to %v when the run ended; clients wait for %v, so availability does not count them yet",
		document.Counting(n, "operation"), longest.Round(time.Millisecond), patience)
}

// caveat is a warning that qualifies a run's verdicts. kind is its generic wording, used to count it across runs; text
// may add numbers specific to one run.
type caveat struct{ kind, text string }
