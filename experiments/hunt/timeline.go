package hunt

import (
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The length of a failure summary, in lines.
const (
	mostLines   = 30
	closing     = 5  // what callers add: the critical event, and how to replay, open and confirm the run
	fewestSteps = 12 // the room that the timeline has in any case
)

// markedEvents returns the IDs of the events that show a failure, such as the operations of a counterexample.
func markedEvents(o *scenario.Outcome) (ids []uint64) {
	for _, mark := range o.Picture.Marks {
		ids = append(ids, mark.Events...)
	}
	return ids
}

// withoutRoutineOperations returns a run's trace without what its clients report, except for the marked events. Clients
// report every request and response, which would crowd out the protocol's steps.
func withoutRoutineOperations(o *scenario.Outcome, marked []uint64) *trace.Trace {
	isRoutine := func(e trace.Event) bool {
		if !isClient(o.Plan.Scenario, e.Node) {
			return false
		}
		return e.Kind == sim.BadgeSet || e.Kind == sim.Note && !slices.Contains(marked, e.ID)
	}
	return &trace.Trace{Header: o.Trace.Header, Events: slices.DeleteFunc(slices.Clone(o.Trace.Events), isRoutine)}
}

// failureText returns a text that names every node that a failure involves. A stale read, for example, cannot know of the
// write that it has missed, so the writer's causal past matters too.
func failureText(o *scenario.Outcome, check string, marked []uint64) string {
	var parts []string
	for _, v := range o.Verdicts {
		if v.Name == check {
			parts = append(parts, v.Detail)
		}
	}
	for _, id := range marked {
		if i, found := o.Trace.Index(id); found {
			parts = append(parts, o.Trace.Events[i].Node.String())
		}
	}
	return strings.Join(parts, " ")
}
