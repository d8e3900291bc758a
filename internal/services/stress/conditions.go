package stress

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/services/assumed"
	"lightcone/internal/text/prose"
)

// wordings holds the words for each kind of assumption, in the order in which a condition names the kinds.
var wordings = []struct {
	kind    assumed.Kind
	several string // the condition for many calls, with their number; or for several services, with their names
}{
	{assumed.Instances, "%s have one instance each"},
	{assumed.HealthChecks, "%s have no health checks"},
	{assumed.Fallback, "none of the %s on the way has a fallback"},
	{assumed.Retries, "none of the %s on the way is retried"},
	{assumed.Timeout, "none of the %s on the way has a timeout"},
	{assumed.Workers, "%s have enough workers"},
	{assumed.Rate, "%s"},
	{assumed.Independence, "%s"},
}

// statement words an assumption as a clause.
func (t *Test) statement(a *assumption) string {
	service := oneLine(a.Service)
	caller := oneLine(a.Caller)
	switch {
	case a.Kind == assumed.Instances:
		return service + " has one instance"
	case a.Kind == assumed.HealthChecks:
		return service + " has no health checks"
	case a.Kind == assumed.Fallback:
		return caller + " has no fallback for " + service
	case a.Kind == assumed.Retries && a.Count > 0:
		return fmt.Sprintf("%s tries %s at most %s", cmp.Or(caller, "a client"), cmp.Or(service, "a request"), document.Counting(a.Count, "time"))
	case a.Kind == assumed.Retries && a.Service == "":
		return "the clients do not retry"
	case a.Kind == assumed.Retries:
		return caller + " does not retry " + service
	case a.Kind == assumed.Timeout && a.Service == "":
		return "the clients have no timeout"
	case a.Kind == assumed.Timeout:
		return caller + " has no timeout for " + service
	case a.UnknownWorkers():
		return service + " has enough workers"
	case a.Kind == assumed.Workers:
		return service + " has " + document.Counting(a.Count, "worker")
	case a.Kind == assumed.Rate:
		return "the real load is " + digits(t.pilot.rate, 3) + "/s"
	}
	return "the calls that lead to " + service + " are independent"
}

// condition words assumptions as one clause that starts with "if". It returns "" if there are none.
func (t *Test) condition(all []*assumption) string {
	var clauses []string
	for _, w := range wordings {
		group := ofKind(all, w.kind, nil)
		counted := slices.ContainsFunc(group, func(a *assumption) bool { return a.Count > 0 }) // each has its own number
		ofCalls := len(group) > 0 && (group[0].Caller != "" || group[0].Service == "")
		switch {
		case len(group) < 2 || len(group) == 2 && ofCalls || counted:
			for _, a := range group {
				clauses = append(clauses, t.statement(a))
			}
		case ofCalls:
			clauses = append(clauses, fmt.Sprintf(w.several, document.Counting(len(group), "call")))
		default:
			clauses = append(clauses, fmt.Sprintf(w.several, and(servicesOf(group))))
		}
	}
	if clauses == nil {
		return ""
	}
	return "if " + prose.And(clauses)
}

func servicesOf(list []*assumption) (names []string) {
	for _, a := range list {
		names = append(names, oneLine(a.Service))
	}
	return names
}

// assumes names the kinds of a row's assumptions, for a table.
func (row *Row) assumes() string {
	var kinds []string
	for _, w := range wordings {
		if ofKind(row.conditions, w.kind, nil) != nil {
			kinds = append(kinds, string(w.kind))
		}
	}
	return strings.Join(kinds, ", ")
}
