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
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"lightcone/internal/files/outdir"
	"lightcone/internal/search/mutant"
	"lightcone/internal/search/pool"
	"lightcone/internal/text/progress"
)

// Options configures [Run].
type Options struct {
	Package  string
	Run      string // as for go test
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

	hunts      int    // the calls that have a record
	huntTests  string // a pattern for their tests
	otherTests string // a pattern for the tests that do more; "" if there are none
	skipped    string // a pattern for the tests that only hunt, which may be subtests of those
	limit      time.Duration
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
	if ctx.Err() != nil {
		a.Interrupted = true
		a.Findings = findings(a.Results, false)
		return &a.Audit, nil
	}
	return &a.Audit, err
}

func (a *auditor) build(ctx context.Context, scratch string) ([]*Mutant, error) {
	a.Progress.Set("building the mutants")
	pkg, err := listPackage(ctx, a.Package)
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
	a.tests, err = compile(ctx, pkg.Dir, sources, mutants, scratch)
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
	a.huntTests = a.pattern(hunting)
	others := slices.DeleteFunc(e.tests("PASS"), func(name string) bool {
		return slices.ContainsFunc(hunting, func(hunt string) bool { return isWithin(hunt, name) || isWithin(name, hunt) })
	})
	a.otherTests = a.pattern(append(others, partial...))
	var skipped []string
	for _, hunt := range hunting {
		if !slices.ContainsFunc(partial, func(name string) bool { return isWithin(name, hunt) }) {
			skipped = append(skipped, "^"+strings.ReplaceAll(regexp.QuoteMeta(hunt), "/", "$/^")+"$")
		}
	}
	a.skipped = strings.Join(skipped, "|")
	a.limit = 20*e.took + time.Minute // generous, since a mutant must not count as caught on a busy machine
	return marks, nil
}

// isWithin reports whether a test is another one, or one of its subtests.
func isWithin(test, other string) bool { return strings.HasPrefix(test+"/", other+"/") }

// pattern returns the value of -test.run for the top-level tests of some tests, or "" if there are none.
func (a *auditor) pattern(tests []string) string {
	if len(tests) == 0 {
		return ""
	}
	quoted := make([]string, len(tests))
	for i, name := range tests {
		topLevel, _, _ := strings.Cut(name, "/")
		quoted[i] = regexp.QuoteMeta(topLevel)
	}
	pattern := "^(" + strings.Join(slices.Compact(quoted), "|") + ")$"
	if _, subtests, ok := strings.Cut(a.Options.Run, "/"); ok {
		pattern += "/" + subtests
	}
	return pattern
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

func (a *auditor) tryAll(ctx context.Context, marks []byte) error {
	done := 0
	a.Progress.Set("tried 0 of %d changes", len(a.Results))
	try := func(r *Result) error { return a.try(ctx, r, marks[r.number]) }
	var first error
	for err := range pool.InOrder(pool.Size(0), slices.Values(a.Results), try) {
		if first == nil { // the others must end before the results are read
			first = err
		}
		done++
		a.Progress.Set("tried %d of %d changes", done, len(a.Results))
	}
	return first
}

// try gives a mutant its verdict, unless it returns an error.
func (a *auditor) try(ctx context.Context, r *Result, marks byte) error {
	if marks&mutant.Acts != 0 {
		job := &mutant.Job{Stage: mutant.Try, Mutant: r.number}
		e, err := a.start(ctx, process{job: job, active: mutant.None, run: a.huntTests, limit: a.limit})
		if err != nil {
			return err
		}
		if isOver, err := a.read(r, e); isOver || err != nil {
			return err
		}
		if len(e.reports) < a.hunts { // a handler may have called t.Fatal, or the test may check that its hunt was whole
			if err := a.confirm(ctx, r); err != nil || r.Verdict != Untried {
				return err
			}
		}
	}
	if a.otherTests != "" {
		e, err := a.start(ctx, process{active: r.number, run: a.otherTests, skip: a.skipped, limit: a.limit})
		if err != nil {
			return err
		}
		if e.failed {
			r.catch(e.catcher())
			return nil
		}
	}
	switch {
	case r.Effect != nil:
		r.Verdict = Unnoticed
	case marks == 0:
		r.Verdict = NeverRan
	default:
		r.Verdict = Harmless
	}
	return nil
}

func (r *Result) catch(by mutant.Catcher) {
	r.Verdict = Caught
	r.CaughtBy = by
	r.Effect = nil
}

// read takes in the reports of a job, and reports whether a hunt has failed.
func (a *auditor) read(r *Result, e *exit) (hasFailed bool, err error) {
	for _, report := range e.reports {
		switch {
		case report.Bug != nil:
			r.Verdict = MetBug
			r.Bug = report.Bug
			r.BugTest = report.Test
			return true, a.keepRepro(r)
		case report.CaughtBy != mutant.Catcher{}:
			r.catch(report.CaughtBy)
			return true, nil
		case report.Effect.IsWorseThan(r.Effect):
			r.Effect = report.Effect
		}
	}
	return false, nil
}

// keepRepro moves the repro of a bug, if there is one, out of the scratch folder.
func (a *auditor) keepRepro(r *Result) error {
	scratch := r.Bug.Repro
	if scratch == "" {
		return nil
	}
	dir := filepath.Join(outdir.For(a.dir), "mutate")
	r.Bug.Repro = filepath.Join(dir, fmt.Sprintf("mutant-%d.json", r.number))
	return errors.Join(os.MkdirAll(dir, 0o700), os.Rename(scratch, r.Bug.Repro))
}

// confirm runs the whole hunts with a mutant.
func (a *auditor) confirm(ctx context.Context, r *Result) error {
	job := &mutant.Job{Stage: mutant.Confirm, Mutant: r.number}
	e, err := a.start(ctx, process{job: job, active: r.number, run: a.huntTests, limit: a.limit, allCores: true})
	if err != nil {
		return err
	}
	if hasFailed, err := a.read(r, e); hasFailed || err != nil {
		return err
	}
	if e.failed {
		r.catch(e.catcher())
		return nil
	}
	r.IsConfirmed = true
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
