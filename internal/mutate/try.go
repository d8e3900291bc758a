package mutate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"lightcone/internal/files/outdir"
	"lightcone/internal/search/mutant"
	"lightcone/internal/search/pool"
)

// tryAll gives each mutant its verdict. A test may turn out to be unreliable after it has caught some, which are then tried again.
func (a *auditor) tryAll(ctx context.Context, marks []byte) error {
	for todo := a.Results; len(todo) > 0; {
		if err := a.tryEach(ctx, todo, marks); err != nil {
			return err
		}
		todo = slices.DeleteFunc(slices.Clone(a.Results), func(r *Result) bool { return !slices.Contains(a.Unreliable, r.test) })
		for _, r := range todo {
			*r = Result{Mutant: r.Mutant, Verdict: Untried, number: r.number}
		}
	}
	return nil
}

func (a *auditor) tryEach(ctx context.Context, results []*Result, marks []byte) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	try := func(r *Result) error {
		err := a.try(ctx, r, marks[r.number])
		if err != nil {
			cancel(err)
		}
		return err
	}
	done := 0
	a.Progress.Set("tried 0 of %d changes", len(results))
	for err := range pool.InOrder(pool.Size(0), slices.Values(results), try) { // all must end before the results are read
		if err == nil {
			done++
			a.Progress.Set("tried %d of %d changes", done, len(results))
		}
	}
	return context.Cause(ctx)
}

// try gives a mutant its verdict, unless it returns an error.
func (a *auditor) try(ctx context.Context, r *Result, marks byte) error {
	if marks&mutant.Acts != 0 {
		if err := a.tryHunts(ctx, r); err != nil || r.Verdict != Untried {
			return err
		}
	}
	if a.hasOthers {
		if err := a.tryOthers(ctx, r); err != nil || r.Verdict != Untried {
			return err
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

// tryHunts runs the first part of each hunt with a mutant.
func (a *auditor) tryHunts(ctx context.Context, r *Result) error {
	job := &mutant.Job{Stage: mutant.Try, Mutant: r.number}
	e, err := a.start(ctx, process{job: job, active: mutant.None, run: a.Options.Run, skip: a.notHunts, limit: a.limit})
	if err != nil {
		return err
	}
	if isOver, err := a.read(r, e); isOver || err != nil || len(e.reports) >= a.hunts {
		return err
	}
	if !e.failed {
		return fmt.Errorf("the tests passed with %d of their %d hunts; want the same hunts in every run of the tests", len(e.reports), a.hunts)
	}
	// A handler may have called t.Fatal, or the test may check that its hunt was whole.
	if r.Effect == nil { // without all reports, nothing shows that it changes no run
		r.Effect = &mutant.Effect{Rank: mutant.Internal, Text: "a test ended before its runs were compared"}
	}
	return a.confirm(ctx, r)
}

// tryOthers runs the tests that do more than a hunt. A failure counts only if the unchanged code passes right after it, and the
// mutant then fails again. Nothing else runs those tests meanwhile, since two processes may need the same file or port.
func (a *auditor) tryOthers(ctx context.Context, r *Result) error {
	runWith := func(number int) (*exit, error) {
		return a.start(ctx, process{active: number, run: a.Options.Run, skip: slices.Concat(a.notOthers, a.Unreliable), limit: a.limit})
	}
	a.ordinary.RLock()
	e, err := runWith(r.number)
	a.ordinary.RUnlock()
	if err != nil || !e.failed {
		return err
	}

	a.ordinary.Lock()
	defer a.ordinary.Unlock()
	for {
		original, err := runWith(mutant.None)
		if err != nil {
			return err
		}
		if !original.failed {
			break
		}
		test := original.culprit()
		if test == "" || slices.Contains(a.Unreliable, test) {
			return &originalFailure{original.failures()}
		}
		a.Unreliable = append(a.Unreliable, test)
	}
	if isHang := e.took >= a.limit && !slices.Contains(a.Unreliable, e.culprit()); !isHang { // a second hang would take long
		if e, err = runWith(r.number); err != nil {
			return err
		}
	}
	if e.failed {
		r.catch(e.catcher())
		r.test = e.culprit()
	}
	return nil
}

// originalFailure is a failure of the unchanged code that leaves nothing to compare the mutants with.
type originalFailure struct{ output string }

func (f *originalFailure) Error() string { return "the tests fail without any change" }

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
	runWith := func(number int) (*exit, error) {
		job := &mutant.Job{Stage: mutant.Confirm, Mutant: number}
		return a.start(ctx, process{job: job, active: number, run: a.Options.Run, skip: a.notHunts, limit: a.limit, allCores: true})
	}
	e, err := runWith(r.number)
	if err != nil {
		return err
	}
	if hasFailed, err := a.read(r, e); hasFailed || err != nil {
		return err
	}
	if !e.failed {
		r.IsConfirmed = true
		return nil
	}
	// No hunt has reported the failure, so the test may have failed by itself.
	original, err := runWith(mutant.None)
	switch {
	case err != nil:
		return err
	case original.failed:
		return &originalFailure{original.failures()}
	}
	r.catch(e.catcher())
	return nil
}
