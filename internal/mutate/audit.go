// Package mutate changes one thing at a time in the handlers of a package, and finds the changes that its hunts do not notice.
// Package internal/search/mutant is the half that runs in the test binary.
//
// Every mutant gets a short part of each hunt, and then the package's other tests. Only a mutant that a finding shows also gets
// the whole hunts, exactly as go test would run them on the edited code.
package mutate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"lightcone/internal/search/mutant"
	"lightcone/internal/text/progress"
)

// Options configures [Run].
type Options struct {
	Package  string
	Run      string // as for go test
	Tags     string // as for go test
	Mutants  int    // the size of a sample; 0 means all
	Progress *progress.Line
}

// Audit is the result of [Run].
type Audit struct {
	Total       int // the mutants, including those outside the sample
	Results     []*Result
	Properties  []string
	Findings    []*Finding
	Interrupted bool
	// Unreliable lists the tests that passed at first, and later failed without any mutant. They catch no mutant.
	Unreliable []string

	// Failure is the output of the tests if they fail without any mutant. Nothing else is then set.
	Failure string
}

// Result is what the tests say about one mutant.
type Result struct {
	*Mutant
	Verdict  Verdict
	CaughtBy mutant.Catcher
	Effect   *mutant.Effect // if it is unnoticed
	// IsConfirmed says that the mutant has passed the whole hunts, and not only their first runs.
	IsConfirmed bool
	Bug         *mutant.Bug // the failure that seems to catch it, but that the original has too
	BugTest     string

	number int
	test   string // the ordinary test that has caught it, or ""
}

// Verdict classifies a mutant.
type Verdict string

// The verdicts.
const (
	Untried   Verdict = "untried" // after an interruption
	Caught    Verdict = "caught"
	Unnoticed Verdict = "unnoticed"
	Harmless  Verdict = "changed no run"
	NeverRan  Verdict = "never ran"
	MetBug    Verdict = "met a bug of the original"
)

// auditor has the state of one call to Run.
type auditor struct {
	Options
	*tests
	Audit

	hunts     int      // the calls that have a record
	notHunts  []string // the tests to skip so that only those with a hunt run
	hasOthers bool     // some test does more than its hunt
	notOthers []string // the tests to skip so that only those run
	limit     time.Duration

	// ordinary is held for reading while the other tests run, and for writing while a failure of theirs is checked. It also guards
	// Audit.Unreliable.
	ordinary sync.RWMutex
}

// Run audits a package. If the context ends after the original has passed, Run returns the results so far.
func Run(ctx context.Context, o Options) (*Audit, error) {
	scratch, err := os.MkdirTemp("", "lightcone-mutate-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	a := &auditor{Options: o}
	mutants, err := a.build(ctx, scratch)
	if err != nil {
		return nil, err
	}
	marks, err := a.record(ctx)
	if err != nil || a.Failure != "" {
		return &a.Audit, err
	}
	if err := a.choose(mutants, marks); err != nil {
		return nil, err
	}
	err = a.tryAll(ctx, marks)
	if err == nil {
		err = a.confirmFindings(ctx)
	}
	if failure, isOriginal := errors.AsType[*originalFailure](err); isOriginal && ctx.Err() == nil {
		return &Audit{Failure: failure.output}, nil
	}
	slices.Sort(a.Unreliable)
	if ctx.Err() != nil {
		a.Interrupted = true
		a.Findings = findings(a.Results, false)
		return &a.Audit, nil
	}
	return &a.Audit, err
}

func (a *auditor) build(ctx context.Context, scratch string) ([]*Mutant, error) {
	a.Progress.Set("building the mutants")
	flags, err := goFlags(ctx, a.Tags)
	if err != nil {
		return nil, err
	}
	pkg, err := listPackage(ctx, a.Package, flags)
	if err != nil {
		return nil, err
	}
	sources, err := pkg.parse()
	if err != nil {
		return nil, err
	}
	mutants := handlerMutants(sources)
	if mutants == nil {
		return nil, a.noHandlers()
	}
	a.tests, err = compile(ctx, pkg.Dir, flags, sources, mutants, scratch)
	return mutants, err
}

func (a *auditor) noHandlers() error {
	return fmt.Errorf("%s has no handler to change; name the package that has both the protocol and its hunts", a.Package)
}

// record runs the original, and returns the marks of each mutant.
func (a *auditor) record(ctx context.Context) ([]byte, error) {
	a.Progress.Set("running the tests without any change")
	e, err := a.start(ctx, process{job: &mutant.Job{Stage: mutant.Record}, active: mutant.None, run: a.Options.Run, keepsFiles: true})
	switch {
	case err != nil:
		return nil, err
	case e.failed:
		a.Failure = e.failures()
		return nil, nil
	case e.reports == nil && a.Options.Run != "":
		return nil, fmt.Errorf("no test of %s that matches %q calls %s", a.Package, a.Options.Run, hunts)
	case e.reports == nil:
		return nil, fmt.Errorf("no test of %s calls %s", a.Package, hunts)
	}
	marks := make([]byte, a.mutants)
	var hunting, partial []string
	for _, r := range e.reports {
		for i, mark := range r.Marks {
			marks[i] |= mark
		}
		for _, name := range r.Properties {
			if !slices.Contains(a.Properties, name) {
				a.Properties = append(a.Properties, name)
			}
		}
		hunting = append(hunting, r.Test)
		if r.IsPartial {
			partial = append(partial, r.Test)
		}
		a.binary = r.Executable
	}
	a.hunts = len(e.reports)
	a.notHunts = allBut(hunting, e.tests("PASS"))
	others := slices.DeleteFunc(e.tests("PASS"), func(name string) bool {
		return slices.ContainsFunc(hunting, func(hunt string) bool { return isWithin(hunt, name) || isWithin(name, hunt) })
	})
	others = append(others, partial...)
	a.hasOthers = len(others) > 0
	a.notOthers = allBut(others, e.tests("PASS"))
	for _, hunt := range hunting {
		if !slices.ContainsFunc(partial, func(name string) bool { return isWithin(name, hunt) }) {
			a.notOthers = append(a.notOthers, hunt)
		}
	}
	a.limit = 20*e.took + time.Minute // generous, since a mutant must not count as caught on a busy machine
	return marks, nil
}

// isWithin reports whether a test is another one, or one of its subtests.
func isWithin(test, other string) bool { return strings.HasPrefix(test+"/", other+"/") }

// allBut returns the top-level tests among all that contain none of the wanted tests. Skipping those leaves the user's pattern as
// it is, which may select subtests.
func allBut(wanted, all []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool {
		return name != topLevel(name) || slices.ContainsFunc(wanted, func(test string) bool { return isWithin(test, name) })
	})
}

// choose drops the mutants of code that is no handler after all, and samples the others at even distances.
func (a *auditor) choose(mutants []*Mutant, marks []byte) error {
	var all []*Result
	for i, m := range mutants {
		if !m.isGuessed || marks[i]&mutant.RanInHandler != 0 {
			all = append(all, &Result{Mutant: m, Verdict: Untried, number: i})
		}
	}
	if !slices.ContainsFunc(marks, func(mark byte) bool { return mark&mutant.RanInHandler != 0 }) {
		return a.noHandlers()
	}
	a.Total = len(all)
	a.Results = all
	if n := a.Options.Mutants; n > 0 && n < len(all) {
		a.Results = nil
		for i := range n {
			a.Results = append(a.Results, all[(2*i+1)*len(all)/(2*n)])
		}
	}
	return nil
}

// mostConfirmations bounds the cost of a package whose mutants tend to fail late.
const mostConfirmations = 2 * Shown

// confirmFindings gives the whole hunts to the mutant that each finding shows.
func (a *auditor) confirmFindings(ctx context.Context) error {
	for range mostConfirmations {
		all := findings(a.Results, false)
		i := slices.IndexFunc(all, func(f *Finding) bool { return f.Example.Verdict == Unnoticed && !f.Example.IsConfirmed })
		if i < 0 {
			break
		}
		a.Progress.Set("running the whole hunts for finding %d of %d", i+1, len(all))
		if err := a.confirm(ctx, all[i].Example); err != nil {
			return err
		}
	}
	a.Findings = findings(a.Results, true)
	return nil
}
