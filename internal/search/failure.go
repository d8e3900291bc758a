package search

import (
	"cmp"
	"context"
	"slices"
	"sort"
	"strings"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Symptom is one way in which a run has failed. A run can have several, such as a lost write and a server that never recovers.
type Symptom struct {
	Verdict sim.Verdict
	Text    string // equal for runs that fail in the same way
	// Cause tells apart failures with one Text, such as why a program quit or which assertion failed. It may be empty. Known
	// failures and repros that were written without causes have only the Text, which must therefore stay as it is.
	Cause string `json:",omitempty"`
	// Stem, unless it is empty, replaces a Text that differs between the runs of one bug, as the names of nodes do. Only files
	// without causes then still go by the Text.
	Stem    string `json:",omitempty"`
	Message string `json:"-"` // describes the failure in one line, with its numbers

	NamesProperty     bool `json:"-"` // any number in Text is a part of a property's name, and is the same in every run
	StandsForLiveness bool `json:"-"` // see sim.Property.Liveness
}

func (s Symptom) String() string {
	text := cmp.Or(s.Stem, s.Text)
	if s.Cause == "" {
		return text
	}
	return text + ": " + s.Cause
}

// Identity returns the stable form of the symptom with its cause.
func (s Symptom) Identity() string { return Identity(s.String()) }

// Title names the failure for people. It ends before the first part that has been masked.
func (s Symptom) Title() string {
	parts := slices.Compact(strings.Split(s.String(), ": "))
	if i := slices.IndexFunc(parts, isMasked); i >= 0 && s.Message != "" {
		parts = parts[:i]
	}
	return cmp.Or(strings.Join(parts, ": "), s.Verdict.String())
}

// Describe returns the title and the real message, in one line.
func (s Symptom) Describe() string {
	const longest = 200
	isRepeated := func(part string) bool { return strings.Contains(s.Message, part) }
	parts := slices.DeleteFunc(strings.Split(s.Title(), ": "), isRepeated)
	if s.Message != "" {
		parts = append(parts, s.Message)
	}
	return spell.Line(strings.Join(parts, ": "), longest)
}

// IsSafety reports whether something bad has happened, as opposed to something good not happening.
func (s Symptom) IsSafety() bool { return s.Verdict >= sim.Violation }

// IsDecided reports whether the symptom is a result. Otherwise it says only why the run has none.
func (s Symptom) IsDecided() bool { return s.Verdict >= sim.Liveness }

// isCalled reports whether a file that names an identity means this symptom.
func (s Symptom) isCalled(identity string) bool {
	return s.Identity() == identity || s.String() != s.Text && Identity(s.Text) == identity
}

// SetSymptoms records the ways in which a run has failed. Safety failures come before liveness failures. A check that is
// undecided counts only if nothing has failed, since a failure often ends the run before other checks can tell.
func (o *Outcome) SetSymptoms(all ...Symptom) {
	rank := func(s Symptom) sim.Verdict { return min(s.Verdict, sim.Violation) }
	all = slices.Clone(all)
	sort.SliceStable(all, func(i, k int) bool { return rank(all[i]) > rank(all[k]) })

	var lead Symptom
	o.symptoms = nil
	for i, s := range all {
		if i == 0 {
			lead = s
		}
		isRepeated := func(earlier Symptom) bool {
			isAnotherProperty := s.NamesProperty && earlier.Text != s.Text
			return earlier.Identity() == s.Identity() && !isAnotherProperty
		}
		if i == 0 || s.IsDecided() && !slices.ContainsFunc(o.symptoms, isRepeated) {
			o.symptoms = append(o.symptoms, s)
		}
	}
	o.Verdict = lead.Verdict
	o.Symptom = lead.String()
	o.Message = lead.Message
}

// Symptoms returns the ways in which a run has failed, starting with the leading one.
func (o *Outcome) Symptoms() []Symptom {
	if o.symptoms == nil && o.Symptom != "" {
		return []Symptom{{Verdict: o.Verdict, Text: o.Symptom, Message: o.Message}}
	}
	return o.symptoms
}

// keeping returns the outcome with only some of its failures.
func (o *Outcome) keeping(some []Symptom) *Outcome {
	if len(some) == len(o.Symptoms()) {
		return o
	}
	rest := *o
	rest.SetSymptoms(some...)
	rest.Untested = o.Untested || !o.Complete // the other failures have ended the run
	if rest.Symptom != o.Symptom {
		rest.Aliases = nil
	}
	return &rest
}

// Shows reports whether the run failed with a symptom.
func (o *Outcome) Shows(symptom string) bool {
	matches := func(s Symptom) bool { return s.String() == symptom || s.Text == symptom }
	return slices.ContainsFunc(o.Symptoms(), matches) || slices.Contains(o.Aliases, symptom)
}

// Find returns the run's symptom with an identity, and false if it has none. An alias stands for the leading symptom.
func (o *Outcome) Find(identity string) (Symptom, bool) {
	all := o.Symptoms()
	for _, s := range all {
		if s.isCalled(identity) {
			return s, true
		}
	}
	for _, alias := range o.Aliases {
		if len(all) > 0 && Identity(alias) == identity {
			return all[0], true
		}
	}
	return Symptom{}, false
}

func (o *Outcome) hasIdentity(identity string) bool {
	_, found := o.Find(identity)
	return found
}

// Failure is what grouping keeps of one symptom of a run.
type Failure struct {
	Seed uint64
	Symptom

	// A caller may leave these out to save memory. The failure then joins the first group with its identity.
	Events uint64 `json:"-"`
	Facts  Facts  `json:"-"`
	Trial  Trial  `json:"-"` // lists its faults
}

// FailuresOf returns a record for each symptom of a run.
func FailuresOf(seed uint64, r Run) (failures []Failure) {
	for _, s := range r.Outcome.Symptoms() {
		failures = append(failures, FailureOf(seed, r, s))
	}
	return failures
}

// FailureOf returns the record for one symptom of a run.
func FailureOf(seed uint64, r Run, s Symptom) Failure {
	o := r.Outcome
	if !r.Trial.Edited && r.Trial.Faults == nil {
		r.Trial.Faults = o.Faults
	}
	return Failure{Seed: seed, Symptom: s, Events: o.Events, Facts: o.Facts, Trial: r.Trial}
}

// FailsWithout reports whether a failure still occurs without the faults of some classes. It takes at most one run.
//
// True proves that those faults are not needed. False is weaker, since removing a fault changes all that follows.
func (s *Search) FailsWithout(ctx context.Context, f Failure, classes ...Class) (bool, error) {
	if !slices.ContainsFunc(classes, f.Facts.HasClass) {
		return true, nil
	}
	t := withoutClasses(f.Trial, classes...)
	t.MaxEvents = max(t.MaxEvents, Room(f.Events))
	o, err := s.run(ctx, t)
	if err != nil {
		return false, err
	}
	return o.hasIdentity(f.Identity()), nil
}
