package txn

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

// question is a history and what to check it for.
type question struct {
	history jepsen.History
	options Options
	write   string // the name of the micro-operation that writes
}

// each returns one report for each distinct model.
func (q question) each() []jepsen.Report {
	models := q.options.Models
	if len(models) == 0 {
		models = []Model{StrictSerializable}
	}
	var reports []jepsen.Report
	for _, m := range models {
		d, err := lookUp(string(m))
		if err != nil {
			reports = append(reports, jepsen.Report{Name: string(m), Verdict: check.Undecided, Detail: err.Error()})
		} else if !slices.ContainsFunc(reports, func(r jepsen.Report) bool { return r.Name == string(d.name) }) {
			reports = append(reports, q.decide(d))
		}
	}
	return reports
}

// decide gives the verdict on one model. The model holds only if nothing about it was left unchecked.
func (q question) decide(d definition) jepsen.Report {
	r := q.analyze(d)
	if r.Verdict != check.Violated && d.implies != "" {
		if weaker := q.decideOther(d.implies); weaker.Verdict == check.Violated {
			weaker.Name = r.Name
			return weaker
		}
	}
	if r.Verdict == check.Violated {
		return r
	}
	if d.rules.order == realtimeOrder && r.Verdict == check.Holds && !q.holdsForAnyInvocations(d) {
		r.Verdict = check.Undecided
		r.Detail = incomplete + "the history has no invocations, so its real-time order is unknown; " +
			"record them, or check a model without real time, such as " + string(strongSessionSerializable)
	}
	if d.stronger == "" || r.Verdict == check.Holds && d.unchecked == "" {
		return r
	}
	stronger := q.decideOther(d.stronger)
	switch {
	case stronger.Verdict == check.Holds:
		r.Verdict = check.Holds
		r.InitialUnknown = false
		r.Detail = fmt.Sprintf("implied by %s: %s", d.stronger, stronger.Detail)
	case r.Verdict == check.Holds:
		r.Verdict = check.Undecided
		r.Detail = fmt.Sprintf("%s%s are not checked; %s would rule them out, but is %v",
			incomplete, d.unchecked, d.stronger, stronger.Verdict)
	}
	return r
}

func (q question) decideOther(m Model) jepsen.Report {
	d, _ := lookUp(string(m)) // the name comes from a definition
	return q.decide(d)
}

// holdsForAnyInvocations reports whether a model that holds for the recorded times also holds whenever the transactions
// without a recorded invocation began. The worst case is that each began after the previous one had completed.
func (q question) holdsForAnyInvocations(d definition) bool {
	if !slices.ContainsFunc(q.history, func(op jepsen.Op) bool { return op.Uninvoked }) {
		return true
	}
	q.history = slices.Clone(q.history)
	for i := range q.history {
		op := &q.history[i]
		op.Invoke = sim.Time(i)
		if op.Outcome != check.Unknown {
			op.Return = op.Invoke
		}
	}
	return q.analyze(d).Verdict == check.Holds
}

// worst combines the reports on several models. The detail starts with the verdict on each.
func worst(reports []jepsen.Report) jepsen.Report {
	r := reports[0]
	if len(reports) == 1 {
		return r
	}
	var names, verdicts []string
	for _, other := range reports {
		names = append(names, other.Name)
		verdicts = append(verdicts, fmt.Sprint(other.Name, " ", other.Verdict))
		if r.Verdict != check.Violated && other.Verdict != check.Holds && other.Verdict != r.Verdict {
			r = other
		}
	}
	r.Parts = reports
	r.Name = strings.Join(names, ",")
	r.Detail = strings.Join(verdicts, ", ") + ": " + r.Detail
	return r
}
