package outage

import "lightcone/internal/analysis/caveats"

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

// topics has the symptoms that other code looks for.
var topics = map[Symptom]caveats.Topic{Down: caveats.Down, AlmostNothing: caveats.AlmostNothing}

// EndTheFault says how to get a verdict on a goal if the runs end in an outage.
const EndTheFault = "end the fault well before the runs end, as with @10s+5s"

// Note returns the warning as a note. A sweep counts it by its symptom and the name of its cause.
func (w Warning) Note() caveats.Note {
	kind := string(w.Symptom)
	if w.Cause.Name != "" {
		kind += " (" + w.Cause.Name + ")"
	}
	note := caveats.New(caveats.Dead, kind).About(topics[w.Symptom]).Detail(": %s", w.Facts).Unless(EndTheFault)
	if w.Cause.Detail != "" {
		note = note.Detail("; %s", w.Cause.Detail)
	}
	note.Cause = w.Cause.Name
	note.Evidence = w.Cause.Detail
	return note
}
