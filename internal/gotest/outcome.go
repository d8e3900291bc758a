package gotest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/guest"
	"lightcone/internal/host/launch"
	"lightcone/internal/search"
)

// This file decides what became of each test in a process.

// outcome is what became of one test with one seed.
type outcome struct {
	test      string
	status    status
	message   string // why it failed, or cannot be simulated
	symptom   string // equal for failures of the test that are alike
	inherited bool   // it has its status only because a subtest has
	ended     bool   // it ended the process
	known     bool   // it has failed as --known lists
	elapsed   time.Duration
	parallel  bool
	ancestors []string
	excused   *outcome // the failure that was put down to the simulation, if any
	in        *execution
}

const raceSymptom = "data race"

// failureAt starts the symptom of a test that has reported a failure. The place follows, if it is known.
const failureAt = "failure at "

func (o *outcome) failsWith(symptom string) bool {
	return o.status == failed && !o.inherited && o.symptom == symptom
}

// outcomes returns those of the tests that finished in a process, or that ended it.
func (e *execution) outcomes() []*outcome {
	var all []*outcome
	for _, name := range e.log.names {
		if t := e.log.tests[name]; t.status >= passed {
			all = append(all, e.finished(name, t))
		}
	}
	if ending := e.ending(all); ending != nil {
		for _, name := range e.culprits() {
			o := *ending
			o.test = name
			if t := e.log.tests[name]; t != nil {
				o.parallel = t.parallel
				o.ancestors = t.ancestors
			}
			all = slices.DeleteFunc(all, func(other *outcome) bool { return other.test == name })
			all = append(all, &o)
		}
	}
	for _, o := range all {
		original := *o
		e.checkCollector(o)
		checkSystemFiles(o)
		checkCertificates(o)
		if o.status != original.status {
			o.excused = &original
		}
		e.checkContacts(o)
	}
	return all
}

func (e *execution) finished(name string, t *loggedTest) *outcome {
	o := &outcome{test: name, status: t.status, elapsed: t.elapsed, parallel: t.parallel, ancestors: t.ancestors, in: e}
	if t.status != failed {
		return o
	}
	o.message, o.symptom = t.message()
	o.symptom = failureAt + o.symptom
	o.inherited = t.failedAt < 0 && slices.ContainsFunc(e.log.names, func(other string) bool {
		return e.log.tests[other].status == failed && slices.Contains(e.log.tests[other].ancestors, name)
	})
	if strings.Contains(o.message, "race detected during execution of test") {
		o.message = e.race()
		o.symptom = raceSymptom
	}
	return o
}

// race returns the first report of the race detector, or "".
func (e *execution) race() string {
	if report := launch.Race(e.log.text()); report != "" {
		return "data race\n" + report
	}
	return ""
}

// ending returns the outcome for the tests that ended the process, without a name. It returns nil if the process exited
// as a test binary should.
func (e *execution) ending(finished []*outcome) *outcome {
	o := &outcome{status: failed, symptom: string(e.Ending.Kind), ended: true, in: e}
	anyFailed := slices.ContainsFunc(finished, func(o *outcome) bool { return o.status == failed })
	now := search.Briefly(e.Now)
	switch e.Ending.Kind {
	case host.Exit:
		o.message = fmt.Sprintf("the process exited with status %d", e.Code)
		switch race := e.race(); {
		case len(e.log.innermost(running)) > 0:
		case anyFailed:
			return nil
		case race != "":
			o.message = race
			o.symptom = raceSymptom
		case e.Code == 0:
			return nil
		}
	case host.Panic:
		o.message = e.Ending.Error()
		if !strings.HasPrefix(e.Ending.Error(), "fatal error: ") {
			o.message = "panic: " + e.Ending.Error()
		}
		if e.died { // the runtime could not say where
			o.symptom = o.message
		} else {
			o.symptom += " at " + panicPlace(e.Goroutines[0])
		}
	case host.DataRace:
		o.message = e.race()
	case host.Killed:
		o.message = e.Ending.Error() + caller(e.Goroutines)
	case host.Deadlock:
		o.message = fmt.Sprintf("deadlock: all goroutines are blocked, and the test has been since %v", now)
		o.symptom = hangSymptom
	case host.PartialDeadlock:
		o.message = fmt.Sprintf("partial deadlock: the test has been blocked since %v, while other goroutines or timers go on", now)
		o.symptom = hangSymptom
	case host.TimedOut:
		o.message = fmt.Sprintf("timeout: the test is still running after %v of virtual time", e.job.Timeout)
	case host.Leaked:
		o.message = "leak: goroutines stay blocked after the test"
	default:
		o.status = unsimulated
		first, _, _ := strings.Cut(e.Ending.Error(), "\n")
		o.message = first + caller(e.Goroutines)
	}
	return o
}

const hangSymptom = "deadlock"

func panicPlace(g guest.Goroutine) string {
	if frames := programFrames(g.Frames); len(frames) > 0 {
		return place(frames[0])
	}
	return ""
}

// caller names the program's line that used an unsupported feature.
func caller(all []guest.Goroutine) string {
	if len(all) == 0 {
		return ""
	}
	if frames := programFrames(all[0].Frames); len(frames) > 0 {
		return fmt.Sprintf(" (called by %s at %s)", guest.ShortName(frames[0].Function), place(frames[0]))
	}
	return ""
}

// culprits returns the tests that ended the process.
func (e *execution) culprits() []string {
	if len(e.Tests) > 0 {
		return e.Tests
	}
	if names := e.log.innermost(running); len(names) > 0 {
		return names
	}
	ran := filter(e.job.Only, func(name string) bool { return !slices.Contains(e.job.Skip, name) })
	if e.job.Ordered && len(ran) > 0 { // shrinking the sequence finds the others
		return ran[len(ran)-1:]
	}
	return ran
}

// endsOutsideTests reports whether the process has ended in its setup, or after its last test.
func (e *execution) endsOutsideTests() bool {
	return len(e.Tests) == 0 && len(e.log.innermost(running)) == 0
}
