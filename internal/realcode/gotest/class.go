package gotest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// class is the verdict on a test over all seeds. The report lists the classes in this order.
type class uint8

const (
	flaky class = iota // it needs no delay, a short one, or one that outlasts only computation
	alwaysFails
	dependsOnOrder
	dependsOnCalendar
	needsEarlier
	needsShortRead
	needsLongDelay
	unshrunk
	nondeterministic
	cannotBeSimulated
	untested // none of its runs has ended
	failsAsKnown
	ofSubtests // only its subtests have a problem
	skips
	passes
)

func (c class) leads() bool     { return c <= dependsOnCalendar }
func (c class) isFailure() bool { return c <= unshrunk }
func (c class) isProblem() bool { return c <= untested }

// classWords has the words for each class.
var classWords = [passes + 1]struct {
	name    string // for --fail-on
	heading string
	count   string // follows a number in the totals
}{
	flaky:             {"flaky", "Flaky", "flaky"},
	alwaysFails:       {"always", "Always fails in simulation", "always fail"},
	dependsOnOrder:    {"order", "Flaky with other tests", "flaky with other tests"},
	dependsOnCalendar: {"calendar", "Flaky by the calendar", "flaky by the calendar"},
	needsEarlier:      {"needs-earlier", "Needs an earlier test", "need an earlier test"},
	needsShortRead:    {"short-read", "Flaky with a short read", "flaky with a short read"},
	needsLongDelay:    {"long-delay", "Flaky with a long delay", "flaky with a long delay"},
	unshrunk:          {"unshrunk", "Flaky, and did not shrink", "flaky but not shrunk"},
	nondeterministic:  {"nondeterministic", "Nondeterministic", "nondeterministic"},
	cannotBeSimulated: {"unsimulated", "Cannot be simulated", "cannot be simulated"},
	untested:          {"untested", "Not tested", "not tested"},
	failsAsKnown:      {count: "with known failures"},
	skips:             {count: "skipped"},
}

// verdict returns that of a problem.
func (c class) verdict() sim.Verdict {
	switch {
	case c.isFailure():
		return sim.Violation
	case c == nondeterministic:
		return sim.Nondeterminism
	}
	return sim.Undecided
}

// label starts the details of a problem.
func (c class) label() string {
	switch c {
	case alwaysFails, needsEarlier:
		return "FAIL"
	case nondeterministic:
		return "NONDETERMINISTIC"
	}
	return "FLAKY"
}

// Classes returns the names of the classes, for Options.FailOn.
func Classes() (names []string) {
	for c := flaky; c.isProblem(); c++ {
		names = append(names, classWords[c].name)
	}
	return names
}

// ifChanged follows the name of a class to limit it to new and edited tests.
const ifChanged = ":changed"

// generousDelay is the shortest delay that ifChanged does not count. It lies between the common timeouts of 50 and 100 ms.
// A test that waits that long for something immediate only guards against hanging.
const generousDelay = 75 * time.Millisecond

// orderOnce selects the class order, but accepts any failure for which a test has to run twice. Such a failure is of another
// class if it also needs a schedule.
const orderOnce = "order:once"

// CheckFailOn reports every invalid value of o.FailOn.
func (o *Options) CheckFailOn() error {
	var errs []error
	for _, value := range o.FailOn {
		name, limited := strings.CutSuffix(value, ifChanged)
		switch {
		case value != "none" && value != orderOnce && !slices.Contains(Classes(), name):
			errs = append(errs, fmt.Errorf("--fail-on has %q, want none or some of %s, %s", value, strings.Join(Classes(), ", "), orderOnce))
		case limited && o.Since == "":
			errs = append(errs, fmt.Errorf("--fail-on has %q, which needs --since", value))
		}
	}
	return errors.Join(errs...)
}

// failsOn reports whether a class fails the command in any test.
func (s *session) failsOn(c class) bool {
	return len(s.FailOn) == 0 || slices.Contains(s.FailOn, classWords[c].name)
}

// verdictOf returns what a test contributes to the exit code. Each of its failures counts, and not only the one that ranks
// first.
func (s *session) verdictOf(r *record) sim.Verdict {
	verdict := sim.Pass
	if len(r.diagnoses) == 0 || !r.class().isFailure() {
		verdict = s.verdictOfClass(r, r.class())
	}
	for _, d := range r.diagnoses {
		verdict = max(verdict, s.verdictOfFailure(r, d))
	}
	return verdict
}

// verdictOfFailure is like verdictOfClass, but also considers what the failure needs.
func (s *session) verdictOfFailure(r *record, d *diagnosis) sim.Verdict {
	once := slices.Contains(s.FailOn, orderOnce) && !s.failsOn(dependsOnOrder)
	switch {
	case once && d.needsRepeat():
		return sim.Pass
	case once && d.class == dependsOnOrder:
		return d.class.verdict()
	case !s.failsOn(d.class) && d.needsGenerousDelay():
		return sim.Pass
	}
	return s.verdictOfClass(r, d.class)
}

// needsRepeat reports whether a failure was seen only in processes in which some test ran twice.
func (d *diagnosis) needsRepeat() bool {
	ranEachOnce := func(o *outcome) bool {
		tests := slices.Sorted(slices.Values(o.in.job.Only))
		return len(slices.Compact(tests)) == len(o.in.job.Only)
	}
	return !ranEachOnce(d.failure) && !slices.ContainsFunc(d.candidates, ranEachOnce)
}

// needsGenerousDelay reports whether a failure is known only with delays of generousDelay or more.
func (d *diagnosis) needsGenerousDelay() bool {
	switch {
	case d.class != needsLongDelay && d.class != unshrunk:
		return false
	case d.shrunk == nil:
		return d.failure.in.LongestDelay >= generousDelay
	}
	return d.delay() >= generousDelay
}

func (s *session) verdictOfClass(r *record, c class) sim.Verdict {
	failsIfEdited := slices.Contains(s.FailOn, classWords[c].name+ifChanged)
	if c.isProblem() && (s.failsOn(c) || failsIfEdited && r.p.changes.edits(r.name)) {
		return c.verdict()
	}
	return sim.Pass
}
