package causes

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/text/prose"
	"lightcone/protocols/classics/commit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// OfBlocking returns a sentence if a run fails a liveness check only because it waits for crashed servers, and otherwise "". It
// finds out by running the scenario on, with and without some of those servers restarted.
func (w *Watch) OfBlocking(o *scenario.Outcome) string {
	down := w.downServers()
	var uncertain []sim.NodeID
	for server := range sim.NodeID(w.servers) {
		if w.log.Role(server) == string(commit.Uncertain) {
			uncertain = append(uncertain, server)
		}
	}
	const maxEvents = 200_000 // a second run of a longer one would keep the reader waiting
	if o.Overall() != sim.Liveness || down == nil || len(down) == w.servers || o.Result.Events > maxEvents {
		return ""
	}
	// More time alone may be enough.
	if verdictOfLongerRun(o) != sim.Liveness || verdictOfLongerRun(o, restartAtEnd(o, down)) != sim.Pass {
		return ""
	}

	awaited, only := awaitedOf(o, down)
	if uncertain == nil {
		return "The protocol is blocked until " + awaited + "."
	}
	if only == commit.Coordinator {
		awaited = "the coordinator " + awaited
	}
	return fmt.Sprintf("%s %s blocked until %s: a participant that has voted yes can neither commit nor abort alone.",
		declare.NodeList(uncertain), verb(uncertain, "is", "are"), awaited)
}

// awaitedOf returns a clause on whose return a run needs, given that it passes with all of those that are down. only is the one server
// that the clause names, or sim.Nobody.
func awaitedOf(o *scenario.Outcome, down []sim.NodeID) (clause string, only sim.NodeID) {
	const maxEvents = 100_000 // each server takes two more runs
	if len(down) > 1 && uint64(len(down))*o.Result.Events > maxEvents {
		return "enough of " + declare.NodeList(down) + " return", sim.Nobody
	}
	suffices := func(servers ...sim.NodeID) bool {
		return len(servers) == len(down) || verdictOfLongerRun(o, restartAtEnd(o, servers)) == sim.Pass
	}
	alone := slices.DeleteFunc(slices.Clone(down), func(server sim.NodeID) bool { return !suffices(server) })
	switch {
	case len(alone) == 1 && len(down) <= 2:
		return alone[0].String() + " returns", alone[0]
	case len(alone) == len(down):
		return "one of " + declare.NodeList(down) + " returns", sim.Nobody
	}
	needed := slices.DeleteFunc(slices.Clone(down), func(server sim.NodeID) bool {
		return suffices(slices.DeleteFunc(slices.Clone(down), func(other sim.NodeID) bool { return other == server })...)
	})
	switch {
	case len(needed) == 0 || !suffices(needed...):
		return "enough of " + declare.NodeList(down) + " return", sim.Nobody
	case len(needed) == 1:
		return needed[0].String() + " returns", needed[0]
	}
	return declare.NodeList(needed) + " return", sim.Nobody
}

func verb(subjects []sim.NodeID, singular, plural string) string {
	if len(subjects) == 1 {
		return singular
	}
	return plural
}

// restartAtEnd returns the override that restarts some servers at the end of a run.
func restartAtEnd(o *scenario.Outcome, servers []sim.NodeID) string {
	numbers := prose.Strings(servers, func(server sim.NodeID) string { return strconv.Itoa(int(server)) })
	return fmt.Sprintf("faults[]={kind: recover, nodes: [%s], at: %s}", strings.Join(numbers, ", "), amount.Short(time.Duration(o.Result.Now)))
}

// verdictOfLongerRun repeats a run with some overrides, for more than twice as long.
func verdictOfLongerRun(o *scenario.Outcome, sets ...string) sim.Verdict {
	duration := 2*time.Duration(o.Result.Now) + time.Second
	s, err := o.Plan.Scenario.With(append(sets, "duration="+amount.Short(duration))...)
	if err != nil {
		return sim.Undecided
	}
	plan, err := s.Plan(o.Plan.Seed)
	if err != nil {
		return sim.Undecided
	}
	again, err := plan.Execute(scenario.Execution{Quick: true})
	if err != nil {
		return sim.Undecided
	}
	return again.Overall()
}
