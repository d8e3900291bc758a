package clustertest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"lightcone/internal/host"
	"lightcone/internal/host/program"
	"lightcone/internal/host/stack"
	"lightcone/internal/search/harness"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/check"
)

const testFailed = "the test failed"

// decide runs the checks of a run whose events are over. Their order decides which failure the digest covers.
func (s *simulation) decide() {
	halted := s.machine.Failure != nil // a node may be in the middle of an update
	s.checkTest()
	s.checkPrograms()
	if !halted {
		s.checkWorld()
	}
	// What the history shows holds however the run has ended, even if a final check calls t.Fatal.
	defer func() {
		s.checkTest()
		s.checkHistory()
	}()
	if s.cutShort || s.truncated { // the other checks would take the early end for a failure
		return
	}
	s.checkProgress()
	// A final check may assume that the clients have finished, and may need a lock that a blocked goroutine holds.
	if len(s.failures) == 0 || len(s.cluster.finals) == 0 {
		s.checkFinals()
		s.complete = true
	}
}

// checkTest fails the run if a node or a check has called t.Error or t.Fatal.
func (s *simulation) checkTest() {
	if s.t.Failed() {
		s.fail(&host.Failure{Verdict: sim.Violation, Symptom: testFailed, Detail: "see the log"}, sim.Nobody)
	}
}

// checkPrograms fails the run if the simulated kernel has reported a failure in one of the nodes' programs.
func (s *simulation) checkPrograms() {
	k := s.machine.Failure
	if k == nil || slices.Contains(s.failures, k) {
		return
	}
	goroutines := allStacks()
	if k.Node != sim.Nobody && s.cluster.nodes[k.Node].isChild() {
		goroutines = program.Goroutines(s.machine, k.Node)
	}
	f := withAdvice(program.Describe(k, goroutines))
	if k.Kind == host.Unsupported && slices.ContainsFunc(goroutines, func(g stack.Goroutine) bool {
		return g.ID == k.Goroutine && g.Calls("net/http.(*Transport).CloseIdleConnections")
	}) {
		f.Symptom = "CloseIdleConnections was called on an http.Transport that nodes share"
		f.Detail = "give the node its own, such as &http.Client{Transport: &http.Transport{}}"
	}
	if k.Kind == host.DataRace {
		dump, _ := s.machine.Stacks(k.Node)
		fmt.Fprint(os.Stderr, dump) // where the test process looks for the race detector's reports
	}
	s.fail(f, f.Node)
}

// failOnNode ends the run with a failure that names its node.
func (s *simulation) failOnNode(f *host.Failure) { s.fail(f, f.Node) }

// checkWorld reports violated properties and the engine's own errors.
func (s *simulation) checkWorld() {
	r := s.machine.World.Result()
	e, failed := errors.AsType[*sim.Error](r.Err)
	if !failed || s.truncated && r.Verdict == sim.Liveness {
		return
	}
	violated := slices.DeleteFunc(r.Properties, func(p sim.PropertyResult) bool { return p.Verdict != r.Verdict })
	for _, p := range violated {
		s.fail(&host.Failure{Verdict: r.Verdict, Symptom: harness.PropertyFailure(p), Detail: p.Detail}, sim.Nobody)
	}
	if len(violated) == 0 {
		s.fail(&host.Failure{Verdict: r.Verdict, Symptom: e.What, Detail: e.Stack}, sim.Nobody)
	}
}

// checkProgress reports clients that have not finished, and nodes that are blocked forever.
func (s *simulation) checkProgress() {
	w := s.machine.World
	idle := w.NextTime() == sim.Never
	for i, n := range s.cluster.nodes {
		if !n.client || s.returned[i] {
			continue
		}
		id, f := sim.NodeID(i), &host.Failure{Verdict: sim.Liveness, Symptom: "a client did not return", Blocked: true}
		switch {
		case !w.View().Up(id) || w.View().Paused(id):
			f.Detail = "a fault stopped it for good"
		case idle:
			f = deadlocked()
		default:
			f.Detail = fmt.Sprintf("still running after %v (Cluster.Duration)", s.cluster.end())
		}
		s.failOnNode(f.On(id, s.mains[i]))
	}
	if s.waiting == 0 && idle {
		s.checkDeadlock()
	} else if s.waiting == 0 {
		s.checkPartialDeadlock()
	}
}

// checkDeadlock is called when no events are pending. It fails the run if a goroutine is waiting for a lock, or if a
// node's main function is blocked and the node is not listening for connections.
func (s *simulation) checkDeadlock() {
	all := s.goroutines()
	for _, g := range all {
		listens := slices.ContainsFunc(all, func(o stack.Goroutine) bool { return o.Node == g.Node && o.State == "IO wait" })
		blockedMain := g.ID == s.mains[g.Node] && !listens && g.State != "select (no cases)"
		if !s.machine.World.View().Paused(g.Node) && (g.WaitsForLock() || blockedMain) {
			s.failOnNode(deadlocked().On(g.Node, g.ID))
		}
	}
}

func deadlocked() *host.Failure {
	return host.Deadlock.Failure("deadlock", "all goroutines are blocked, and no timer or message is pending")
}

func (s *simulation) checkFinals() {
	for _, f := range s.cluster.finals {
		if err := f.check(); err != nil {
			symptom := fmt.Sprintf("final check %q failed", f.name)
			s.fail(&host.Failure{Verdict: sim.Violation, Symptom: symptom, Detail: err.Error(), Cause: err.Error()}, sim.Nobody)
		}
	}
}

func (s *simulation) checkHistory() {
	if len(s.reports.History) == 0 {
		if len(s.cluster.checks) > 0 && !s.truncated {
			s.fail(host.Invalid.Failure("the history is empty", "record operations with clustertest.Invoke"), sim.Nobody)
		}
		return
	}
	for _, run := range s.cluster.checks {
		switch r := run(s.reports.History, check.Options{}); {
		case r.Verdict == check.Violated:
			detail := r.Detail
			if r.Witness != nil {
				detail = r.Witness.String()
			}
			detail = prose.ReplaceIDs(prose.ClientID, detail, s.names)
			f := &host.Failure{Verdict: sim.Violation, Symptom: fmt.Sprintf("consistency check %q violated", r.Name), Detail: detail}
			s.witnesses[f] = r.Witness
			s.fail(f, sim.Nobody)
		case r.Verdict == check.Undecided:
			s.complete = false
			s.fail(&host.Failure{Verdict: sim.Undecided, Symptom: fmt.Sprintf("consistency check %q is undecided", r.Name),
				Detail: cmp.Or(r.Detail, "record fewer operations")}, sim.Nobody)
		}
	}
}

// suspect returns a remark on how the nodes' processes may have caused the failure, or "".
func (o *outcome) suspect() string {
	if o.WasIsolated {
		return "in this run, each server had a process of its own, so a crash erased its package variables" +
			indent("if the servers are meant to share variables with other nodes or with checks, set Cluster.SharedMemory")
	}
	if !o.Restarted || o.Failure.Verdict == sim.Undecided {
		return ""
	}
	return "suspect: a node restarted, and package variables survive a crash here, unlike in a real process" +
		indent("keep such state in values that the node's main function creates, or call Cluster.OwnProcess")
}
