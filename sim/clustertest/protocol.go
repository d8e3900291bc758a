package clustertest

import (
	"cmp"
	"fmt"
	"time"

	"lightcone/sim"
)

// The test process starts one worker process per run. It passes a job in the environment, and the worker answers with
// JSON messages on file descriptor 3.

const jobVariable = "LIGHTCONE_JOB"

// job tells a worker what to run.
type job struct {
	Test string
	Call int `json:",omitzero"` // which of the test's calls to Run, counting from 0
	Seed uint64
	// Only lists the faults to inject, by number, if it is not nil. Actions that end a fault are always applied.
	Only []int  `json:",omitzero"`
	Kept string `json:",omitzero"` // a kept case whose seed and faults replace the others

	Files   string `json:",omitzero"` // where to write the diagram, log and stacks, without the extension
	Keep    bool   `json:",omitzero"` // save a failure as a kept case
	Verbose bool   `json:",omitzero"` // send every event and log line
	Manual  bool   `json:",omitzero"` // a person started the worker, perhaps in a debugger
}

// message is one line from a worker. Faults and events are sent as they happen, so that they survive a fatal error.
type message struct {
	Fault    *injected `json:",omitzero"`
	Addition *addition `json:",omitzero"`
	Event    string    `json:",omitzero"`
	Outcome  *outcome  `json:",omitzero"`
}

// injected is an action that a worker applied.
type injected struct {
	Number int // identifies the fault for job.Only; -1 for an action that ends a fault
	Line   string
}

// addition is text that a worker appends to its description of a fault that it reported earlier.
type addition struct {
	Index int // counts the actions sent, from 0
	Text  string
}

// outcome is the result of a run.
type outcome struct {
	Seed    uint64
	Digest  uint64
	Events  uint64
	Now     sim.Time
	Failure *failure
	Reached map[string]bool // for each Sometimes property, whether it held

	Stacks  string   // the stacks that explain the failure
	Log     []string // the last lines of the nodes' logs
	Kept    string   // the kept case that was written, or why none can be
	NotKept bool
	Written bool // the files of job.Files exist

	Faults []injected    `json:"-"`
	Trace  []string      `json:"-"` // with job.Verbose
	rerun  *outcome      // a rerun that differed
	cpu    time.Duration // used by the worker process
}

// failure says how a run failed.
type failure struct {
	Verdict string
	Symptom string // equal for runs that fail in the same way
	Detail  string
	Node    string
	// Fatal marks a failure that other seeds would only repeat, or that is too slow to minimize.
	Fatal bool

	goroutines []uint64 // the goroutines at fault
	blocked    bool     // they wait for others
}

// The verdicts that package sim does not have.
const (
	deadlock    = "deadlock"
	dataRace    = "data race"
	spinning    = "spin loop"
	unsupported = "unsupported"
	invalid     = "invalid test"
)

// symptom returns a key that is equal for runs that fail in the same way, or "" if the run passed.
func (o *outcome) symptom() string {
	if o.Failure == nil {
		return ""
	}
	return o.Failure.Symptom
}

// faults returns the numbers of the faults that were injected.
func (o *outcome) faults() []int {
	numbers := []int{}
	for _, f := range o.Faults {
		if f.Number >= 0 {
			numbers = append(numbers, f.Number)
		}
	}
	return numbers
}

// headline describes a failure in a line, or in a few if its detail has them.
func (f *failure) headline() string {
	text := f.Symptom
	if f.Node != "" {
		text += " on " + f.Node
	}
	if f.Detail != "" {
		text += ": " + f.Detail
	}
	return text
}

// where describes the point at which a run ended.
func (o *outcome) where() string {
	return fmt.Sprintf("event %d, virtual time %v, digest %016x", o.Events, o.Now, o.Digest)
}

// ending describes how a run ended, for comparison with a rerun.
func (o *outcome) ending() string { return cmp.Or(o.symptom(), "passes") + " (" + o.where() + ")" }
