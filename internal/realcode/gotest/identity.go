package gotest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file tells the failures of a test apart, in words that outlast an edit.

// asSymptom returns a failure as package search groups and matches it.
func (o *outcome) asSymptom() search.Symptom {
	s := search.Symptom{Verdict: sim.Violation, Text: o.text(), Cause: o.cause, Message: o.title()}
	if o.hangs() || o.leaks() {
		s.Verdict = sim.Liveness
	}
	return s
}

func (o *outcome) hangs() bool {
	return o.symptom == hangSymptom || o.ended && o.in.Ending.Kind == host.TimedOut
}

func (o *outcome) leaks() bool { return o.ended && o.in.Ending.Kind == host.Leaked }

// text returns the part of a failure's identity that is not its cause. Older repros and lists of known failures have only this
// part, so it must not change.
func (o *outcome) text() string {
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

// title describes a failure in one line.
func (o *outcome) title() string {
	switch {
	case o.symptom == raceSymptom:
		return o.text()
	case o.at.File != "":
		return fmt.Sprintf("%s (at %s)", gist(o.message), place(o.at))
	}
	return gist(o.message)
}

var (
	// testify starts a message with the stack, and names the assertion on a later line.
	assertion = regexp.MustCompile(`(?m)^\s+Error:\s+(.*)`)
	// racingFunction matches the innermost function of an access in the race detector's report.
	racingFunction = regexp.MustCompile(`(?i)(?:read|write) .*by .*goroutine.*:\n\s*(\S+)\(\)`)
	// changedField matches a line of a diff that names a field of a struct.
	changedField = regexp.MustCompile(`^[-+][\s\pZ]*([A-Za-z_]\w*):`)
)

// messageIdentity returns the first line of a message, without its values.
func messageIdentity(message string) string {
	line, rest, _ := strings.Cut(strings.TrimSpace(message), "\n")
	if m := assertion.FindStringSubmatch(rest); m != nil {
		line += " " + m[1]
	}
	return cmp.Or(search.CauseOf(line), "failure without a message")
}

// messageDetail returns what tells apart the messages with one first line: the fields that a diff changes, or else its first
// change, or else the line that the first one introduces.
func messageDetail(message string) string {
	headline, rest, _ := strings.Cut(strings.TrimSpace(message), "\n")
	if at := assertion.FindStringSubmatchIndex(rest); at != nil {
		rest, _, _ = strings.Cut(rest[at[2]:], "\tTest:")
		headline, rest, _ = strings.Cut(rest, "\n")
	}
	var fields []string
	var firstChange string
	for line := range strings.Lines(rest) {
		line = strings.TrimSpace(line)
		isHeader := strings.HasPrefix(line, "---") || strings.HasPrefix(line, "+++")
		if m := changedField.FindStringSubmatch(line); m != nil {
			fields = append(fields, m[1])
		} else if !isHeader && strings.IndexAny(line, "-+") == 0 {
			firstChange = cmp.Or(firstChange, line)
		}
	}
	slices.Sort(fields)
	switch {
	case fields != nil:
		return "differs in " + strings.Join(slices.Compact(fields), ", ")
	case firstChange != "":
		return search.CauseOf(firstChange)
	case strings.HasSuffix(strings.TrimSpace(headline), ":"):
		return search.CauseOf(rest)
	}
	return ""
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

// whereIs returns the innermost line of the program that a goroutine is at, and a name for it. Both may be empty.
func (e *execution) whereIs(g guest.Goroutine) (at guest.Frame, name string) {
	frames := guest.OwnFrames(g.Frames, e.job.Module)
	if len(frames) == 0 {
		return at, ""
	}
	at = frames[0]
	return at, cmp.Or(e.sources.at(at.File, at.Line).name, guest.ShortName(at.Function))
}

// factsOf returns what a test has logged, apart from its failures, and where goroutines are stuck. These facts divide the
// failures with one identity.
func (e *execution) factsOf(test string) search.Facts {
	const maxLines = 2000 // masking takes time
	lines := e.log.lines
	if t := e.log.tests[test]; t != nil {
		lines = slices.Clone(t.lines)
		for _, entry := range e.failingEntries(t) {
			clear(lines[entry.start:entry.end])
		}
	}
	lines = withoutRaces(lines[max(0, len(lines)-maxLines):])
	facts := search.Facts{}
	if e.Ending.Kind == host.Deadlock || e.Ending.Kind == host.PartialDeadlock {
		for _, g := range e.Goroutines {
			if _, name := e.whereIs(g); name != "" && g.Test == test {
				facts.Add(search.Effect, "a goroutine is blocked at "+name)
			}
		}
	}
	facts.AddLog([]byte(strings.Join(lines, "\n")))
	return facts
}

// target recognizes one failure of a test in other runs.
type target struct {
	test     string
	identity string
	search.Distinction
}

// in returns the failure if an outcome has it, and otherwise nil.
func (t target) in(o *outcome) *outcome {
	if o.test != t.test {
		return nil
	}
	for _, f := range o.failures() {
		if f.identity == t.identity && t.fits(f) {
			return f
		}
	}
	return nil
}

func (t target) fits(o *outcome) bool {
	return len(t.With)+len(t.Without) == 0 || t.Fits(o.in.factsOf(o.test))
}

// among returns the failure if any of some outcomes has it, and otherwise nil.
func (t target) among(all []*outcome) *outcome {
	for _, o := range all {
		if f := t.in(o); f != nil {
			return f
		}
	}
	return nil
}
