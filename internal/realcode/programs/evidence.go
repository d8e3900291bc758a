package programs

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/host/build"
	hosted "lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/sim"
)

// This file checks that a run without a failure has really tested a working cluster.

// checkReady reports whether the cluster has become ready, and adds the verdict.
func (e evidence) checkReady() bool {
	if !e.ordered {
		return true
	}
	if e.ReadyAt != sim.Never {
		e.add(result.Verdict{Name: checkReady, Detail: fmt.Sprint("at ", search.Briefly(e.ReadyAt))})
		return true
	}
	v := result.Verdict{Name: checkReady, Verdict: sim.Undecided} // a fault or an early end may be why
	if e.start.Timeout > 0 && e.end() >= sim.Time(e.start.Timeout) {
		v.Verdict = sim.Liveness
	}
	var reasons []string
	for _, obstacle := range e.Obstacles {
		reasons = append(reasons, e.nodes[obstacle.Node].name+" "+obstacle.Text)
	}
	v.Detail = fmt.Sprintf("the cluster was not ready by %v: %s", search.Briefly(e.end()), strings.Join(reasons, "; "))
	v.Detail += e.endsOfLogs()
	e.addEach(v, e.deadServersOr(e.obstacle()))
	return false
}

// noteUncheckedWaits tells of a node that was to wait until another is ready, although nothing says when that is. Compose
// refuses such a file. A list in depends-on may mean only an order, so it gets a note only if the node fails.
func (e evidence) noteUncheckedWaits() {
	for _, n := range e.nodes {
		hasFailed := e.Failure != nil && int(e.Failure.Node) == n.id && n.program.DependsOn != nil
		if !n.asksReady && !hasFailed {
			continue
		}
		for _, d := range n.after {
			if target := e.nodes[d.Node]; d.Condition == hosted.Ready && target.ready.Group == nil && target.ready.Reported == "" {
				text := fmt.Sprintf("%s waits only until %s has started, since %[2]s has no key ready; add one, such as ready: {port: 8080}",
					n.program.name, target.program.name)
				e.o.AddNote(caveats.New(caveats.Ordinary, text))
				return
			}
		}
	}
}

// faulty returns the periods in which any fault was in effect.
func (e evidence) faulty() fault.Spans {
	return fault.Excused(e.o.Plan.Happened(), len(e.nodes), 0, e.end())
}

// checkServers checks that no server has quit or keeps exiting.
func (e evidence) checkServers() {
	if !slices.ContainsFunc(e.programs, (*entry).isServer) {
		return
	}
	worst := []result.Verdict{{Name: checkServers}}
	for _, n := range e.nodes {
		v := e.checkExits(n)
		isSame := func(other result.Verdict) bool { return other.Symptom == v.Symptom && other.Cause == v.Cause }
		if v.Verdict == sim.Pass || v.Verdict < worst[0].Verdict || slices.ContainsFunc(worst, isSame) {
			continue
		}
		if v.Verdict > worst[0].Verdict {
			worst = nil
		}
		v.Detail += e.endOfLog(n, shownLines)
		worst = append(worst, v)
	}
	e.o.Verdicts = append(e.o.Verdicts, worst...)
}

// checkExits returns the verdict on the times that a node has exited by itself.
func (e evidence) checkExits(n *node) result.Verdict {
	v := result.Verdict{Name: checkServers}
	exits := e.Exits[n.id]
	if len(exits) == 0 {
		return v
	}
	var times []sim.Time
	for _, exit := range exits {
		if !exit.Restarts {
			v.Verdict = sim.Undecided
			v.Symptom = n.program.name + ": quits"
			v.Cause = e.causeOfExit(exit)
			v.Detail = quitText(n, exit) + "; "
			if exit.Message != "" {
				v.Detail += "if that is an error, fix it, and make the server exit with a nonzero status; "
			}
			v.Detail += "if it is meant to quit, set once: true or client: true"
			return v
		}
		times = append(times, exit.At)
	}
	excused := withAftermath(e.faulty())
	if e.ordered { // a server may exit until the others are up
		excused = append(excused, fault.Span{To: e.ReadyAt})
	}
	count := restartsText(n, exits)
	v.Cause = e.causeOfExit(exits[len(exits)-1])
	switch {
	case isLooping(times, e.end(), excused) && !e.cutShort():
		v.Verdict = sim.Liveness
		v.Symptom = n.program.name + ": crash loop"
		v.Detail = "crash loop: " + count
	case len(outside(times, excused)) >= manyExits:
		v.Verdict = sim.Undecided
		v.Symptom = n.program.name + ": many restarts"
		v.Detail = count + "; if it needs another node first, use depends-on"
	case len(finalStreak(times, e.end())) >= manyExits:
		v.Verdict = sim.Undecided
		v.Symptom = n.program.name + ": crash loop during faults"
		v.Detail = count + "; to tell whether the faults are why, end them sooner with budget.healed"
	case len(exits) > 1:
		e.o.AddNote(caveats.New(caveats.Ordinary, count).CountedAs("a server exited and was restarted several times"))
	}
	return v
}

// checkClients checks that all clients have exited.
func (e evidence) checkClients() {
	hasClients := slices.ContainsFunc(e.nodes, func(n *node) bool { return n.endsRun() && n.program.Workload == nil })
	if !hasClients || !e.o.Plan.Scenario.Enables(checkFinish) {
		return
	}
	v := result.Verdict{Name: checkFinish}
	if len(e.Unfinished) == 0 {
		e.add(v)
		return
	}
	var names []string
	var causes []cause
	for _, id := range e.Unfinished {
		names = append(names, e.nodes[id].name)
		if c := (cause{text: e.nodes[id].program.name + " did not exit"}); !slices.Contains(causes, c) {
			causes = append(causes, c)
		}
	}
	v.Verdict = sim.Liveness
	v.Detail = fmt.Sprintf("%s had not exited by %v, the scenario's duration", prose.And(names), e.end())
	e.o.Account.Fell = focusOn(e.Unfinished[0], e.end(), v.Detail)
	if stack := e.Stacks[0]; stack != "" {
		v.Detail += "\nThe main goroutine of " + names[0] + ":" + stack
	}
	e.addEach(v, e.deadServersOr(causes...))
}

// checkAssertions adds a verdict for each assertion that some run should satisfy.
func (e evidence) checkAssertions(sdks map[string]build.SDK) {
	places := map[string]string{} // by message
	for message := range e.Satisfied {
		places[message] = ""
	}
	for _, name := range slices.Sorted(maps.Keys(sdks)) {
		sdk := sdks[name]
		if sdk.Version != "" && !sdk.Enabled {
			text := fmt.Sprintf("the assertions of %s are off, since %s of the Antithesis SDK needs cgo", name, sdk.Version)
			e.o.AddNote(caveats.New(caveats.Ordinary, text))
		}
		for _, a := range sdk.Expected {
			places[a.Message] = "at " + a.Place
		}
	}
	for _, message := range slices.Sorted(maps.Keys(places)) {
		v := result.Verdict{Name: "assertion " + strconv.Quote(message), Verdict: sim.Unseen, Detail: places[message]}
		if e.Satisfied[message] {
			v.Verdict = sim.Pass
		}
		if !slices.Contains(e.options.Assertions.Ignore, message) {
			e.add(v)
		}
	}
}
