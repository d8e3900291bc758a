package causes

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/text/prose"
	"lightcone/protocols/classics/commit"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/amount"
)

// OfBlocking returns a sentence if a run fails a liveness check only because it waits for crashed servers, and otherwise "". It
// finds out by running the scenario on, once with those servers restarted and once without.
func (w *Watch) OfBlocking(o *scenario.Outcome) string {
	var down, uncertain []sim.NodeID
	for server := range sim.NodeID(len(w.roles)) {
		if w.isDown[server] {
			down = append(down, server)
		} else if w.roles[server] == string(commit.Uncertain) {
			uncertain = append(uncertain, server)
		}
	}
	const maxEvents = 200_000 // a second run of a longer one would keep the reader waiting
	if o.Overall() != sim.Liveness || down == nil || len(down) == len(w.roles) || o.Result.Events > maxEvents {
		return ""
	}
	// More time alone may be enough.
	if verdictOfLongerRun(o) != sim.Liveness || verdictOfLongerRun(o, restartAtEnd(o, down)) != sim.Pass {
		return ""
	}

	awaited := declare.NodeList(down) + " " + verb(down, "returns", "return")
	if uncertain == nil {
		return "The protocol is blocked until " + awaited + "."
	}
	if len(down) == 1 && down[0] == commit.Coordinator {
		awaited = "the coordinator " + awaited
	}
	return fmt.Sprintf("%s %s blocked until %s: a participant that has voted yes can neither commit nor abort alone.",
		declare.NodeList(uncertain), verb(uncertain, "is", "are"), awaited)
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
