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

// outcome is what became of one test with one seed. If the test has failed in several ways, each has an outcome, and one of
// those holds the others. That is the failure that ended the process, or else the first one.
type outcome struct {
	test      string
	status    status
	message   string // why it failed, or cannot be simulated
	inherited bool   // it has its status only because a subtest has
	ended     bool   // it ended the process
	cutOff    bool   // it had failed when something that cannot be simulated ended the process
	elapsed   time.Duration
	parallel  bool
	ancestors []string
	excused   *outcome // the failure that was put down to the simulation, if any
	in        *execution

	// These describe a failure.
	symptom     string      // its kind, and its line if it has one
	cause       string      // see search.Symptom
	identity    string      // that of asSymptom
	at          guest.Frame // where it ended the process; may be empty
	goesOn      bool        // it has not kept the test from its other checks
	linesBefore int         // in the test's log
	others      []*outcome
}

const raceSymptom = "data race"

// failureAt starts the symptom of a test that has reported a failure. The place follows, if it is known.
const failureAt = "failure at "

// failures returns the ways in which the test itself has failed, in their order.
func (o *outcome) failures() []*outcome {
	switch {
	case o.status != failed || o.inherited:
		return nil
	case o.ended:
		return append(slices.Clip(o.others), o)
	}
	return append([]*outcome{o}, o.others...)
}

// maxMessages is the number of different messages from one line that count as failures of their own. A loop may report
// thousands.
const maxMessages = 100

// combined returns the first of a test's failures, with the different ones among the rest as its others.
func combined(failures []*outcome) *outcome {
	first := failures[0]
	seen := map[string]bool{}
	messages := map[string]int{} // by symptom
	for _, f := range failures {
		if messages[f.symptom] == maxMessages {
			continue
		}
		f.identity = f.asSymptom().Identity()
		if seen[f.identity] {
			continue
		}
		seen[f.identity] = true
		messages[f.symptom]++
		if f != first {
			first.others = append(first.others, f)
		}
	}
	return first
}

// outcomes returns those of the tests that finished in a process, or that ended it. A test that fails, and then ends the
// process with something that cannot be simulated, has an outcome for each. Its failure comes first.
func (e *execution) outcomes() []*outcome {
	var all []*outcome
	for _, name := range e.log.names {
		if t := e.log.tests[name]; t.status >= passed {
			all = append(all, e.finished(name, t))
		}
	}
	if ending := e.ending(all); ending != nil {
		if ending.status == unsimulated {
			all = append(all, e.cutOffFailures()...)
		}
		for _, name := range e.culprits() {
			all = slices.DeleteFunc(all, func(other *outcome) bool {
				return other.test == name && (ending.status == failed || other.failures() == nil)
			})
			all = append(all, e.endedBy(name, *ending))
		}
	}
	for _, o := range all {
		original := *o
		if e.excuse(o) {
			o.excused = &original
		}
		o.others = filter(o.others, func(other *outcome) bool { return !e.excuse(new(*other)) })
		e.checkContacts(o)
	}
	return all
}

// cutOffFailures returns the failures of the tests that had not finished when the process ended.
func (e *execution) cutOffFailures() (all []*outcome) {
	for _, name := range e.log.names {
		t := e.log.tests[name]
		if t.status >= passed {
			continue
		}
		o := outcome{test: name, cutOff: true, parallel: t.parallel, ancestors: t.ancestors, in: e}
		if failures := e.reported(o, t); failures != nil {
			all = append(all, combined(failures))
		}
	}
	return all
}

// excuse takes back a failure that is due to the simulation, and reports whether it has.
func (e *execution) excuse(o *outcome) bool {
	before := o.status
	e.checkCollector(o)
	e.checkLeftOut(o)
	checkSystemFiles(o)
	checkCertificates(o)
	return o.status != before
}

func (e *execution) finished(name string, t *loggedTest) *outcome {
	o := &outcome{test: name, status: t.status, elapsed: t.elapsed, parallel: t.parallel, ancestors: t.ancestors, in: e}
	if t.status != failed {
		return o
	}
	o.inherited = len(t.marks) == 0 && slices.ContainsFunc(e.log.names, func(other string) bool {
		return e.log.tests[other].status == failed && slices.Contains(e.log.tests[other].ancestors, name)
	})
	if o.inherited {
		return o
	}
	failures := e.reported(*o, t)
	if len(t.marks) == 0 || failures == nil { // the output of an example has what it got and wanted
		o.message = strings.Join(t.lines, "\n")
		o.symptom = failureAt
		failures = slices.Insert(failures, 0, o)
	}
	return combined(failures)
}

// endedBy returns the outcome of a test that has ended the process, with the failures that it had reported by then.
func (e *execution) endedBy(name string, ending outcome) *outcome {
	ending.test = name
	var earlier []*outcome
	if t := e.log.tests[name]; t != nil {
		ending.parallel = t.parallel
		ending.ancestors = t.ancestors
		earlier = e.reported(outcome{test: name, parallel: t.parallel, ancestors: t.ancestors, in: e}, t)
	}
	if ending.status != failed {
		return &ending
	}
	return combined(append(e.located(ending), earlier...))
}

// located returns a failure that has ended the process, with where it did. Each line at which goroutines leak is a failure.
func (e *execution) located(ending outcome) (failures []*outcome) {
	// A test that runs out of time may be at any line of its loop.
	hasPlace := ending.symptom != raceSymptom && e.Ending.Kind != host.TimedOut
	isBlocked := ending.hangs() || ending.leaks()
	for _, g := range e.Goroutines {
		if !hasPlace || isBlocked && g.Test != ending.test {
			continue
		}
		f := ending
		f.at, f.cause = e.whereIs(g)
		if why := e.whyExited(g, f.at); why != "" {
			f.message += ": " + why
			f.cause = joinFindings(f.cause, search.CauseOf(why))
		}
		f.goesOn = f.leaks()
		failures = append(failures, &f)
		if !f.leaks() {
			break
		}
	}
	if failures == nil {
		return []*outcome{&ending}
	}
	return failures
}

// whyExited returns the message of a goroutine that has printed one and then exited at a line, as log.Fatal does, or "".
func (e *execution) whyExited(g guest.Goroutine, at guest.Frame) string {
	isFatal := func(f guest.Frame) bool { return strings.Contains(strings.ToLower(f.Function), ".fatal") }
	hasPrinted := slices.ContainsFunc(g.Frames, isFatal) || e.sources.at(at.File, at.Line).afterOutput
	if e.Ending.Kind != host.Exit || !hasPrinted || len(e.log.lines) == 0 {
		return ""
	}
	return search.LogMessage([]byte(e.log.lines[len(e.log.lines)-1]))
}

// panicsInRunnerOf reports whether the process has ended with a panic of the goroutine that runs a test's function.
func (e *execution) panicsInRunnerOf(t *loggedTest) bool {
	if e.Ending.Kind != host.Panic || len(e.Goroutines) == 0 || t.status != failed {
		return false
	}
	g := e.Goroutines[0]
	isRunner := func(f guest.Frame) bool { return strings.HasPrefix(f.Function, "testing.tRunner") }
	return e.log.tests[g.Test] == t && slices.ContainsFunc(g.Frames, isRunner)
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
		if g, ok := e.callerOfPlugin(); ok { // the advice to turn off cgo would not help, since plugins need it
			o.message = "plugins cannot be simulated" + caller([]guest.Goroutine{g})
		}
	}
	return o
}

// callerOfPlugin returns the goroutine that has ended the process within package plugin, without that package's frames.
// Those that cgo generates would pass for the program's own.
func (e *execution) callerOfPlugin() (g guest.Goroutine, ok bool) {
	if e.Ending.Kind != host.Unsupported || len(e.Goroutines) == 0 {
		return g, false
	}
	g = e.Goroutines[0]
	inPlugin := func(f guest.Frame) bool { return strings.HasPrefix(f.Function, "plugin.") }
	ok = slices.ContainsFunc(g.Frames, func(f guest.Frame) bool { return f.Standard && inPlugin(f) })
	g.Frames = slices.DeleteFunc(slices.Clone(g.Frames), inPlugin)
	return g, ok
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
