package result

import (
	"cmp"
	"fmt"
	"math"

	"lightcone/internal/sweep/runs"
	"lightcone/models/reliability"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Measure is a metric of a run, with its expected value if there is one.
type Measure = declare.Measure

// Agreement says whether a metric agrees with its expected value.
type Agreement uint8

const (
	Unknown Agreement = iota // there is no expected value, or no confidence interval
	Agrees                   // Expected is within 4 standard errors of Value
	Differs                  // Expected is further away
)

// Agree reports whether a metric is within 4 standard errors of its expected value. The standard error comes from the
// metric's confidence interval.
func Agree(m Measure) Agreement {
	low, high := judged(m)
	switch {
	case math.IsNaN(m.Value) || math.IsNaN(low) || math.IsNaN(high) || math.IsNaN(m.Expected):
		return Unknown
	case low <= m.Expected && m.Expected <= high:
		return Agrees
	}
	return Differs
}

// Verdict is the result of one check.
type Verdict struct {
	Name    string
	Verdict sim.Verdict // Violation if the check failed
	Detail  string      // an explanation for people; may be empty

	// Symptom tells apart the ways in which one check can fail, so that minimizing keeps the failure. It may be empty.
	Symptom string
	// Cause tells apart failures with one symptom, such as why a program quit. It may be empty.
	Cause string `json:",omitempty"`
	// Stem is the symptom without what differs between the runs of one bug, such as a node's name. It is empty if nothing does.
	Stem string `json:",omitempty"`
	// Title replaces the usual label of the check. It tells a check of the simulator from a user's check of the same name.
	Title string `json:",omitempty"`
}

// Label returns the name under which the check is printed.
func (v Verdict) Label() string { return cmp.Or(v.Title, runs.CheckLabel(v.Name)) }

// VerdictLabel returns the word that is printed for a verdict. JSON and CSV use the verdict's String method instead.
func VerdictLabel(v sim.Verdict) string {
	switch v {
	case sim.Unseen:
		return "not reached"
	case sim.Liveness:
		return "liveness violated"
	}
	return v.String()
}

// File is one file of a results directory.
type File struct {
	Name string // the base name, without slashes
	Data []byte
}

// VerdictBy returns a verdict that passes if ok is true. It has the formatted detail in either case.
func VerdictBy(name string, ok bool, format string, args ...any) Verdict {
	v := Verdict{Name: name, Detail: fmt.Sprintf(format, args...)}
	if !ok {
		v.Verdict = sim.Violation
	}
	return v
}

// VerdictOf returns a verdict that passes if err is nil, and otherwise has err as its detail.
func VerdictOf(name string, err error) Verdict {
	if err != nil {
		return Verdict{Name: name, Verdict: sim.Violation, Detail: err.Error()}
	}
	return Verdict{Name: name, Verdict: sim.Pass, Detail: ""}
}

// LeftModel returns the verdicts for a property made by declare.Outside: none if the run stayed within the assumption,
// and otherwise undecided.
func LeftModel(r sim.PropertyResult) []Verdict {
	if r.Verdict != sim.Pass {
		return nil
	}
	detail := fmt.Sprintf("happened at %v, event %d; the protocol guarantees nothing after that, so the run ends there", r.Time, r.Event)
	return []Verdict{{Name: r.Name, Verdict: sim.Undecided, Detail: detail}}
}

// judged returns the range within which a metric agrees with its expected value. That is 4 standard errors on each
// side, whatever the level of the displayed confidence interval, so that false alarms are rare even among many metrics.
func judged(m Measure) (low, high float64) {
	if m.Level == 0 {
		return m.Low, m.High
	}
	wider := reliability.Widening(m.Level, FourErrors, m.Batches)
	return m.Value - wider*(m.Value-m.Low), m.Value + wider*(m.High-m.Value)
}

// FourErrors is the confidence level that corresponds to 4 standard errors on each side.
const FourErrors = 0.99993665751633
