// Package mutant is the half of lightcone mutate that runs in the test binary. Package internal/mutate compiles all mutants
// of a package into that binary, and starts it once for each [Job].
//
// The original code runs first, and its record says in which seeds each mutant would act. A mutant then needs only those
// seeds. Its runs have the original's faults until the two part, so comparing them shows what went wrong unnoticed.
package mutant

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// The names by which the command, the generated code and this package find each other.
const (
	JobVariable    = "LIGHTCONE_MUTATE" // has a Job, as JSON
	ActiveVariable = "LIGHTCONE_MUTANT" // has the number of a mutant that is active from the start of the process
	ControlFlag    = "sim.mutants"      // only a mutated package defines it; its value gives access to the control
)

// None is the number of the original code.
const None = -1

// Stage says what a job does.
type Stage int

// The stages.
const (
	Record  Stage = iota // run each hunt on the original code, and save its record
	Try                  // run a mutant in the first seeds in which it acts, and describe its effect
	Confirm              // run the ordinary tests with a mutant
)

// Job is the work of one process.
type Job struct {
	Stage   Stage
	Mutant  int
	Mutants int    // how many there are
	Records string // the folder with the record of each hunt
	Reports string // the file to which each hunt appends a Report, as a line of JSON

	control *control
}

// Report is what one hunt says in one job.
type Report struct {
	Test string

	// These are set in the stage Record.
	Executable string // simtest.Main replaces the one that was started
	Properties []string
	Marks      []byte
	IsPartial  bool // the test does more than the runs of its record

	Runs     int
	CaughtBy Catcher `json:",omitzero"`
	Effect   *Effect // nil if no run has changed
	Bug      *Bug
}

// Catcher is what has noticed a mutant. One of its fields is set.
type Catcher struct {
	Property string
	Other    string // such as "panic"
}

// Bug is a failure that a mutant has led to, but that the original code has too.
type Bug struct {
	Failure string
	Repro   string // a file
}

// control has the same type as the variable that the generated code reads; see the selector in package internal/mutate.
type control = struct {
	Active    int
	Fuel      int // if above 0, each call and each turn of a loop counts it down, and panics when it reaches 0
	InHandler bool
	Marks     []byte // nil unless the original is being recorded
}

// The bits of a mutant's marks.
const (
	Ran          = 1 << iota // its code has run
	Acts                     // it would have changed what that code does
	RanInHandler             // and not only in a property
)

// OutOfFuel is the value with which the generated code panics.
const OutOfFuel = "the handler does not end"

// Current returns the job of this process, or nil if the tests do not run under lightcone mutate.
var Current = sync.OnceValue(func() *Job {
	var job Job
	f := flag.Lookup(ControlFlag)
	if f == nil || json.Unmarshal([]byte(os.Getenv(JobVariable)), &job) != nil {
		return nil
	}
	job.control = f.Value.(flag.Getter).Get().(*control)
	return &job
})

// Call is the part of a job for one hunt.
type Call struct {
	*Job
	test   string
	record string // its file
}

// calls counts the hunts of each test. The jobs run no tests in parallel.
var calls = map[string]int{}

// Begin must be called once for each hunt.
func (j *Job) Begin(t testing.TB) *Call {
	calls[t.Name()]++
	// The name of a test may have slashes, and may be too long for a file.
	name := fmt.Sprintf("%x-%d", sha256.Sum256([]byte(t.Name())), calls[t.Name()])
	return &Call{Job: j, test: t.Name(), record: filepath.Join(j.Records, name)}
}

// HasRecord reports whether the original has passed this hunt. A test may expect a hunt to fail.
func (c *Call) HasRecord() bool {
	_, err := os.Stat(c.record)
	return err == nil
}

// With calls f while some mutant, or None, is active.
func (j *Job) With(mutant int, f func()) {
	former := j.control.Active
	defer func() { j.control.Active = former }()
	j.control.Active = mutant
	f()
}

// BrokenMarker precedes an error in the output of a job that could not use its files.
const BrokenMarker = "lightcone mutate cannot go on: "

// must ends the process if the job cannot use its files. A failed test would be blamed on the code.
func must(err error) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s%v\n", BrokenMarker, err)
		os.Exit(1)
	}
}

func (c *Call) send(r Report) {
	r.Test = c.test
	file, err := os.OpenFile(c.Reports, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	must(err)
	must(errors.Join(json.NewEncoder(file).Encode(r), file.Close()))
}

// End sends a report that decides the job, and ends the process.
func (c *Call) End(r Report) {
	c.send(r)
	os.Exit(1)
}
