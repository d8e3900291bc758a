// Package deadservice words the warning that a run's clients got almost nothing, or that its service was down at the end.
//
// A warning is one of a run's notes, so it reaches JSON and the records of a sweep as text. It starts with its [Symptom],
// by which [Split] finds it among the other notes, also in saved results. The symptoms must therefore keep their words.
package deadservice

import "strings"

// Symptom says in which way a service was dead.
type Symptom string

// The symptoms.
const (
	Down          Symptom = "the service is down at the end"
	DownForWrites Symptom = "the service is down for writes at the end"
	AlmostNothing Symptom = "clients got almost nothing"
	NothingAtEnd  Symptom = "clients get almost nothing at the end" // although the servers may look healthy
)

// Cause is the reason for a symptom. The zero Cause is unknown.
type Cause struct {
	Name   string // a few words that are the same in every run, such as "no quorum"
	Detail string // a clause with the evidence from one run
}

// Warning describes the dead service of one run.
type Warning struct {
	Symptom Symptom
	Facts   string // what the clients saw
	Cause   Cause
}

// Kind returns the warning without the details of the run, so that a sweep can count it.
func (w Warning) Kind() string {
	if w.Cause.Name == "" {
		return string(w.Symptom)
	}
	return string(w.Symptom) + " (" + w.Cause.Name + ")"
}

// Text returns the warning as a note, without a final period.
func (w Warning) Text() string {
	text := w.Kind() + ": " + w.Facts
	if w.Cause.Detail != "" {
		text += "; " + w.Cause.Detail
	}
	return text
}

// IsAlmostNothing reports whether the successes are at most a tenth of the operations. A few operations show nothing.
func IsAlmostNothing(successes, operations int) bool {
	const fewestOperations = 10
	return operations >= fewestOperations && 10*successes <= operations
}

// Split separates the warnings from the other notes. It also recognizes their kinds, and sentences that start with one.
func Split(notes []string) (warnings, others []string) {
	for _, note := range notes {
		if isWarning(note) {
			warnings = append(warnings, note)
		} else {
			others = append(others, note)
		}
	}
	return warnings, others
}

func isWarning(note string) bool {
	for _, symptom := range []Symptom{Down, DownForWrites, AlmostNothing, NothingAtEnd} {
		if Has(note, symptom) {
			return true
		}
	}
	return false
}

// Has reports whether a note is a warning with the given symptom.
func Has(note string, symptom Symptom) bool {
	return len(note) >= len(symptom) && strings.EqualFold(note[:len(symptom)], string(symptom))
}
