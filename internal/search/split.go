package search

import (
	"context"
	"slices"

	"lightcone/internal/search/pool"
)

// split divides failures with one symptom by what they need. It removes the class of faults that most runs need. The runs
// that then pass are one bug. It goes on with the others, until no further class is needed.
func (s *Search) split(ctx context.Context, failures []Failure) ([]*Bug, error) {
	var remaining, undescribed []Failure
	for _, f := range failures {
		if f.Facts == nil {
			undescribed = append(undescribed, f)
		} else {
			remaining = append(remaining, f)
		}
	}
	if remaining == nil {
		return []*Bug{{Failures: failures}}, nil
	}
	var bugs []*Bug
	var removed []Class
	var needless []Class // the runs pass without each of these, but only by luck
	for len(remaining) > 0 {
		class, err := s.mostNeeded(ctx, remaining, removed, needless)
		if err != nil {
			return nil, err
		}
		if class == "" {
			if bugs, err = s.addRest(ctx, bugs, remaining, removed, needless != nil); err != nil {
				return nil, err
			}
			break
		}
		without := append(slices.Clip(removed), class)
		pass, fail, err := s.divide(ctx, remaining, without)
		if err != nil {
			return nil, err
		}
		if fail == nil { // otherwise the runs that still fail lead to the true cause
			isLuck, err := s.passByLuck(ctx, pass, removed, without)
			if err != nil {
				return nil, err
			}
			if isLuck {
				needless = append(needless, class)
				continue
			}
		}
		bugs = append(bugs, &Bug{Needs: class, Failures: pass})
		removed = without
		remaining = fail
	}
	bugs = slices.DeleteFunc(bugs, func(b *Bug) bool { return b.Failures == nil }) // only if the system is nondeterministic
	bugs[0].Failures = append(bugs[0].Failures, undescribed...)
	return bugs, nil
}

// divide runs failures without some classes of faults.
func (s *Search) divide(ctx context.Context, failures []Failure, without []Class) (pass, fail []Failure, err error) {
	type result struct {
		Failure
		fails bool
		err   error
	}
	try := func(f Failure) result {
		if err := ctx.Err(); err != nil {
			return result{err: err}
		}
		fails, err := s.FailsWithout(ctx, f, without...)
		return result{f, fails, err}
	}
	for r := range pool.InOrder(s.Workers, slices.Values(failures), try) {
		switch {
		case r.err != nil:
			return nil, nil, r.err
		case r.fails:
			fail = append(fail, r.Failure)
		default:
			pass = append(pass, r.Failure)
		}
	}
	return pass, fail, nil
}

// mostNeeded estimates from a sample which further class of faults most of the failures need. It returns "" if they need
// none, or only needless ones.
func (s *Search) mostNeeded(ctx context.Context, failures []Failure, removed, needless []Class) (Class, error) {
	var best []Class // several if they are tied
	most := 0.0
	for _, class := range Classes() {
		having := slices.DeleteFunc(slices.Clone(failures), func(f Failure) bool { return !f.Facts.HasClass(class) })
		isRuledOut := slices.Contains(removed, class) || slices.Contains(needless, class)
		if len(having) == 0 || float64(len(having)) < most || isRuledOut {
			continue
		}
		without := append(slices.Clip(removed), class)
		sample := having[:min(len(having), sampledFailures)]
		pass, _, err := s.divide(ctx, sample, without)
		if err == nil && pass == nil && best == nil && len(having) > len(sample) { // a frequent bug may hide a rare one
			sample = having
			pass, _, err = s.divide(ctx, sample, without)
		}
		if err != nil {
			return "", err
		}
		switch needing := float64(len(having)*len(pass)) / float64(len(sample)); {
		case needing > most:
			best = []Class{class}
			most = needing
		case needing == most && needing > 0:
			best = append(best, class)
		}
	}
	if best == nil {
		return "", nil
	}
	return s.breakTie(ctx, failures, removed, best)
}

// sampledFailures is the number of failures that are tried without each class of faults.
const sampledFailures = 6

// breakTie returns the class without which fresh seeds fail least often. A run often passes after any change, so a few
// failures seem to need every fault that they have.
func (s *Search) breakTie(ctx context.Context, failures []Failure, removed, tied []Class) (Class, error) {
	const maxRuns, fewestUseful = 40, 9
	runs := s.affordableRuns(failures[0], maxRuns)
	best := tied[0]
	if len(tied) == 1 || runs < fewestUseful {
		return best, nil
	}
	fewest := runs
	for _, class := range tied {
		failed, err := s.freshFailures(ctx, failures, append(slices.Clip(removed), class), runs)
		if err != nil {
			return "", err
		}
		if failed < fewest {
			best = class
			fewest = failed
		}
		if fewest == 0 {
			break
		}
	}
	return best, nil
}

// affordableRuns returns how many of the wanted runs, each like a failure's, may be spent on one class of faults.
func (s *Search) affordableRuns(f Failure, wanted uint64) int {
	const eventsPerClass = 500_000
	cost := 1 + f.Events + s.System.Traits(f.Trial).Startup
	return int(min(wanted, eventsPerClass/cost))
}

// passByLuck reports whether failures that pass without some classes of faults do not need them. A run without a fault samples other
// random numbers, and so usually misses a rare bug of any cause. That was luck if fresh seeds fail without those classes too, and
// not significantly less often than with them. The removed classes are left out of both samples.
func (s *Search) passByLuck(ctx context.Context, failures []Failure, removed, without []Class) (bool, error) {
	const fewestRuns, maxRuns = 20, 1000
	const expectedFailures = 5 // of a bug that needs none of the classes; it then shows in 99 % of the samples
	const minimum = 1.3        // a p-value of 5 %

	// Seeds count up, so the last one bounds the number of runs that it took to find these failures.
	runsPerFailure := slices.Max(SeedsOf(failures)) / uint64(len(failures))
	wanted := expectedFailures * min(runsPerFailure, maxRuns/expectedFailures)
	runs := s.affordableRuns(failures[0], max(wanted, fewestRuns))
	if runs == 0 {
		return false, nil
	}

	// The faults that these failures do not need could cause another bug with the same symptom.
	baseline, err := s.withDispensable(ctx, failures, removed, without)
	if err != nil {
		return false, err
	}
	failedWithout, err := s.freshFailures(ctx, failures, slices.Concat(baseline, without), runs)
	if err != nil || failedWithout == 0 {
		return false, err
	}
	failedWith, err := s.freshFailures(ctx, failures, baseline, runs)
	return surprise(failedWith, runs, failedWithout, runs) < minimum, err
}

// withDispensable returns the removed classes, and all others without which a sample of the failures still fails. It tries none of
// the suspected classes.
func (s *Search) withDispensable(ctx context.Context, failures []Failure, removed, suspected []Class) ([]Class, error) {
	sample := failures[:min(len(failures), sampledFailures)]
	for _, class := range Classes() {
		if slices.Contains(suspected, class) {
			continue
		}
		without := append(slices.Clip(removed), class)
		pass, _, err := s.divide(ctx, sample, without)
		if err != nil {
			return nil, err
		}
		if pass == nil {
			removed = without
		}
	}
	return removed, nil
}

// freshFailures runs fresh seeds with the faults of each failure in turn, without some classes. It returns how many fail in
// the same way.
func (s *Search) freshFailures(ctx context.Context, failures []Failure, without []Class, runs int) (failed int, err error) {
	trial := func(seed uint64) (Trial, error) {
		f := failures[seed%uint64(len(failures))]
		t := withoutClasses(f.Trial.reseeded(seed), without...)
		t.MaxEvents = Room(f.Events)
		return t, nil
	}
	for r := range s.Fresh(trial)(ctx, runs) {
		if r.Err != nil {
			return 0, r.Err
		}
		if r.Outcome.hasIdentity(failures[0].Identity()) {
			failed++
		}
	}
	return failed, ctx.Err()
}

// addRest adds a bug for the failures that need no single class of faults. hasHadLuck says that they have passed without some class by
// luck.
func (s *Search) addRest(ctx context.Context, bugs []*Bug, rest []Failure, removed []Class, hasHadLuck bool) ([]*Bug, error) {
	pass, fail, err := s.divide(ctx, rest, Classes())
	if err != nil {
		return nil, err
	}
	if len(fail) > 0 {
		return s.absorb(ctx, &Bug{Needs: NoFault, Failures: slices.Concat(fail, pass), example: &fail[0]}, bugs)
	}
	if hasHadLuck {
		needsNoFault, err := s.passByLuck(ctx, pass, removed, Classes())
		if err != nil {
			return nil, err
		}
		if needsNoFault {
			return s.absorb(ctx, &Bug{Needs: NoFault, Failures: pass}, bugs)
		}
	}
	// Any of several classes will do, so the classes do not tell these failures apart.
	for _, b := range bugs {
		pass = append(pass, b.Failures...)
	}
	return []*Bug{{Failures: pass}}, nil
}

// absorb merges into a bug that needs no fault the groups that only seem to need one, and returns the bugs that remain. Such
// groups always arise, since a run without its faults is another run, which may miss the bug by chance.
func (s *Search) absorb(ctx context.Context, faultless *Bug, bugs []*Bug) (distinct []*Bug, err error) {
	var explained []Class // by the distinct bugs so far
	for _, b := range bugs {
		matter, err := s.faultsMatter(ctx, b, explained)
		if err != nil {
			return nil, err
		}
		if matter {
			distinct = append(distinct, b)
			explained = append(explained, b.Needs)
		} else {
			faultless.Failures = append(faultless.Failures, b.Failures...)
		}
	}
	return append(distinct, faultless), nil
}

// faultsMatter reports whether fresh seeds fail significantly more often with the faults of a bug's runs than without any.
// It leaves out the classes that trigger other bugs.
func (s *Search) faultsMatter(ctx context.Context, b *Bug, leftOut []Class) (bool, error) {
	const maxRuns, runsPerFailure = 100, 10
	const minimum = 2 // a p-value of 1 %
	runs := min(maxRuns, runsPerFailure*len(b.Failures))
	with, err := s.freshFailures(ctx, b.Failures, leftOut, runs)
	if err != nil || surprise(with, runs, 0, runs) < minimum {
		return false, err
	}
	without, err := s.freshFailures(ctx, b.Failures, Classes(), runs)
	return surprise(with, runs, without, runs) >= minimum, err
}
