package clustertest

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/sim"
)

// This file tells the failures of a run apart.

// symptomOf returns a failure as package search groups and matches it.
func symptomOf(f *host.Failure) search.Symptom {
	s := search.Symptom{Verdict: f.Verdict, Text: f.Signature(), Cause: f.Cause, Stem: f.Stem}
	s.Message, _, _ = strings.Cut(f.Error(), "\n")
	return s
}

// isCalled reports whether a failure has an identity, which may come from a file without causes.
func isCalled(f *host.Failure, identity string) bool {
	s := symptomOf(f)
	return s.Identity() == identity || search.Identity(s.Text) == identity
}

// focused returns failures with the one to report in front: the one with an identity, or else the first safety failure.
func focused(all []*host.Failure, identity string) []*host.Failure {
	i := slices.IndexFunc(all, func(f *host.Failure) bool { return isCalled(f, identity) })
	if i < 0 {
		i = slices.IndexFunc(all, func(f *host.Failure) bool { return symptomOf(f).IsSafety() })
	}
	if i <= 0 {
		return all
	}
	return slices.Concat(all[i:i+1], all[:i], all[i+1:])
}

// failures returns all failures of a run, starting with o.Failure.
func (o *outcome) failures() []*host.Failure {
	if o.Failure == nil {
		return nil
	}
	return append([]*host.Failure{o.Failure}, o.Others...)
}

// setFailures stores the failures of a run. See focused.
func (o *outcome) setFailures(all []*host.Failure, focus string) {
	if all = focused(all, focus); len(all) > 0 {
		o.Failure = all[0]
		o.Others = all[1:]
	}
}

// has reports whether any failure of a run has an identity.
func (o *outcome) has(identity string) bool {
	return slices.ContainsFunc(o.failures(), func(f *host.Failure) bool { return isCalled(f, identity) })
}

// symptoms returns a sorted key for each failure of a run.
func (o *outcome) symptoms() (keys []string) {
	for _, f := range o.failures() {
		keys = append(keys, symptomOf(f).String())
	}
	slices.Sort(keys)
	return keys
}

// findingOf adds to a finding of the driver the run of a job, and the identity of the failure that is meant.
func findingOf(shared *driver.Finding, j job, o *outcome, identity string) *finding {
	j.Focus = identity
	j.Verbose = false
	own := *o // other findings may share the run
	own.setFailures(o.failures(), identity)
	f := &finding{Finding: shared, job: j, first: &own, outcome: &own}
	if shared.Bug != nil {
		f.evidence = shared.Bug.Evidence
	}
	shared.Seed = j.Seed
	shared.Detail = f
	return f
}

// peers returns the names of the nodes that share their code with another.
func (c *Cluster) peers() (all search.Peers) {
	byCode := map[string][]string{}
	var order []string
	for _, n := range c.nodes {
		code := fmt.Sprint(reflect.ValueOf(n.main).Pointer())
		if n.program != nil {
			code = n.program.Package
		}
		if byCode[code] == nil {
			order = append(order, code)
		}
		byCode[code] = append(byCode[code], n.name)
	}
	for _, code := range order {
		all.Add(byCode[code])
	}
	return all
}

// identify sets the cause of a failure that has just been detected.
func (s *simulation) identify(f *host.Failure) {
	var lastLine, reason string
	if f.Kind == host.Exit {
		lastLine = s.lastLine(f.Node)
		reason = program.Reason(s.outputOf(f.Node), s.machine.World.Now())
	}
	program.Identify(f, lastLine, reason, s.peers)
}

// identifyAssertion sets the cause of a node's call of t.Error or t.Fatal, which has ended the run. That of a check is not in
// the nodes' log; see addOutput.
func (s *simulation) identifyAssertion(f *host.Failure) {
	now := s.machine.World.Now()
	var output []byte
	for _, l := range s.describedLog() {
		if l.time == now && l.isOwn() && (f.Node == sim.Nobody || f.Node == l.node) {
			output = append(output, l.text...)
		}
	}
	setAssertion(f, string(output), s.peers)
}

var (
	// testOutput matches a message of package testing.
	testOutput = regexp.MustCompile(`(?m)^ +(\w+\.go):\d+: (.*)((?:\n {8}.*)*)`)
	// testifyField matches the lines on which testify, whose message starts with a stack, says what has failed.
	testifyField = regexp.MustCompile(`(?m)^\s+(?:Error|Messages):\s+(.*)`)
)

// setAssertion gives a failure the last message that package testing has written, if there is one. An earlier message is
// more likely to come from t.Log, which has the same format.
func setAssertion(f *host.Failure, output string, peers search.Peers) {
	all := testOutput.FindAllStringSubmatch(output, -1)
	if all == nil {
		return
	}
	last := all[len(all)-1]
	file, message, rest := last[1], last[2], last[3]
	for _, field := range testifyField.FindAllStringSubmatch(rest, -1) {
		message += " " + field[1]
	}
	f.Cause = file + ": " + program.CauseOf(message, peers)
	f.Detail = file + ": " + strings.Join(strings.Fields(message), " ")
}
