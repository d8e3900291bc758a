package gotest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/sim"
)

// identity names a failure in words that outlast an edit. Its symptom does not, since that has a line number.
func (o *outcome) identity() string {
	switch {
	case o.symptom == raceSymptom:
		return raceIdentity(o.message)
	case !o.ended:
		return messageIdentity(o.message)
	case o.in.Ending.Kind != host.Panic:
		return search.Identity(o.symptom)
	}
	identity := messageIdentity(o.message)
	if len(o.in.Goroutines) > 0 {
		if frames := programFrames(o.in.Goroutines[0].Frames); len(frames) > 0 {
			identity += " in " + guest.ShortName(frames[0].Function)
		}
	}
	return search.Identity(identity)
}

var (
	// testify starts a message with the stack, and names the assertion on a later line.
	assertion = regexp.MustCompile(`(?m)^\s+Error:\s+(.*)`)
	// racingFunction matches the innermost function of an access in the race detector's report.
	racingFunction = regexp.MustCompile(`(?i)(?:read|write) .*by .*goroutine.*:\n\s*(\S+)\(\)`)
)

// messageIdentity returns the first line of a message, without its values.
func messageIdentity(message string) string {
	line, rest, _ := strings.Cut(strings.TrimSpace(message), "\n")
	if m := assertion.FindStringSubmatch(rest); m != nil {
		line += " " + m[1]
	}
	return cmp.Or(search.CauseOf(line), "failure without a message")
}

func raceIdentity(report string) string {
	var functions []string
	for _, m := range racingFunction.FindAllStringSubmatch(report, 2) {
		functions = append(functions, guest.ShortName(m[1]))
	}
	if functions == nil {
		return raceSymptom
	}
	slices.Sort(functions) // either access may come first
	return search.Identity(raceSymptom + " in " + prose.And(slices.Compact(functions)))
}

// readKnown reads the list of --known, and checks that of --write-known.
func (s *session) readKnown() (err error) {
	if s.Known != "" {
		s.known, err = known.Read(s.Known)
	}
	if err == nil && s.WriteKnown != "" {
		err = known.CanAppend(s.WriteKnown)
	}
	return err
}

// knownEntry returns the entry that covers a test's failure, or nil.
func (s *session) knownEntry(test, identity string) *known.Entry {
	// A failure without faults takes no rerun to match, so nothing can go wrong.
	entry, _ := s.known.For(test).Match(context.Background(), &search.Search{}, failureWith(0, identity))
	return entry
}

// excuse marks and counts an outcome if it is a known failure.
func (s *session) excuse(o *outcome) {
	if s.known == nil || o.status != failed || o.inherited {
		return
	}
	if entry := s.knownEntry(o.test, o.identity()); entry != nil {
		o.known = true
		s.matched.Add(entry, search.Count{})
	}
}

// knownText lists the known failures with their counts. It leaves out the entries of tests that -run or -skip has excluded.
func (s *session) knownText() string {
	if s.known == nil || s.Run == "" && s.Skip == "" {
		return s.matched.Report(s.known)
	}
	tried := &known.List{File: s.known.File}
	for _, e := range s.known.Entries {
		if e.Test == "" || slices.ContainsFunc(s.packages, func(p *pkg) bool { return p.records[e.Test] != nil }) {
			tried.Entries = append(tried.Entries, e)
		}
	}
	return s.matched.Report(tried)
}

// writeKnown obeys --write-known, and returns the line that says so.
func (s *session) writeKnown(problems []*record) (string, error) {
	if s.WriteKnown == "" {
		return "", nil
	}
	total, err := known.Append(s.WriteKnown, "", nil, 0) // --known needs the file even if nothing fails
	if err != nil {
		return "", err
	}
	for _, r := range problems {
		for _, t := range r.tallies() {
			added, err := known.Append(s.WriteKnown, r.name, t.bugs(), t.runs)
			if err != nil {
				return "", err
			}
			total += added
		}
	}
	return fmt.Sprintf("added %s to %s; give each a reason, and pass the file to --known\n", prose.Count(total, "known failure"), s.WriteKnown), nil
}

// bugs groups a test's failures by their identity.
func (t *tally) bugs() (bugs []*search.Bug) {
	for _, identity := range slices.Sorted(maps.Keys(t.byIdentity)) {
		b := &search.Bug{Identity: identity}
		for _, seed := range slices.Sorted(slices.Values(t.byIdentity[identity])) {
			b.Failures = append(b.Failures, failureWith(seed, identity))
		}
		bugs = append(bugs, b)
	}
	return bugs
}

func failureWith(seed uint64, identity string) search.Failure {
	return search.Failure{Seed: seed, Symptom: search.Symptom{Verdict: sim.Violation, Text: identity}}
}
