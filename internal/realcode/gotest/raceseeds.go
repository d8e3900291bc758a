package gotest

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"lightcone/internal/text/progress"
	"lightcone/sim"
)

// This file runs a few seeds with the race detector. The simulation switches goroutines only at switch points, so without the
// detector it would pass a test that corrupts a map in most plain runs.

// raceSeeds is small, because the detector finds a race whether or not the accesses collide.
const raceSeeds = 2

// testsByPackage holds names of top-level tests by import path.
type testsByPackage map[string][]string

// raceShare is the part of the budget, after the first builds, that is kept for the race detector's builds and seeds.
const raceShare = 0.3

// hasRaceSeeds reports whether checkRaces has anything to do for the tests with goroutines. A single seed or order is a replay.
func (o *Options) hasRaceSeeds() bool {
	return !o.Race && !o.NoRaceSeeds && o.Runs != 1 && len(o.Order) == 0
}

// beforeRaceSeeds returns the context for the seeds without the detector.
func (s *session) beforeRaceSeeds(ctx context.Context) (context.Context, func()) {
	if !s.hasRaceSeeds() {
		return context.WithCancel(ctx)
	}
	return share(ctx, 1-raceShare)
}

// checkRaces reports the data races of the tests that have passed, and the tests that the detector could not check. It follows
// the report of the other seeds, since it needs a build of its own.
func (s *session) checkRaces(ctx context.Context) (sim.Verdict, error) {
	concurrent := s.passedWithGoroutines()
	if !s.hasRaceSeeds() || len(concurrent) == 0 {
		return sim.Pass, nil
	}
	probe := s.withRaceDetector(concurrent)
	probe.Stdout = io.Discard
	probe.JSON = false
	probe.progress = &progress.Line{Out: io.Discard}
	s.progress.Set("running %d seeds with the race detector", raceSeeds)
	err := probe.prepare(ctx)
	builtInTime := ctx.Err() == nil
	if err == nil && builtInTime {
		if err := probe.survey(ctx); err != nil {
			return sim.Undecided, fmt.Errorf("cannot run a test with the race detector: %w", err)
		}
	}
	s.progress.Set("")
	gaps := s.raceGaps(concurrent, func(importPath, test string) *raceGap {
		switch {
		case !builtInTime:
			return &outOfTime
		case err != nil:
			return cannotBuild(err.Error())
		}
		return probe.gapOf(importPath, test)
	})

	racing := probe.withRaces()
	again := s.withRaceDetector(racing)
	again.earlierSuites = slices.Concat(s.junitSuites(), gaps.junitSuites())
	if len(racing) == 0 && len(gaps.list) == 0 {
		return sim.Pass, nil
	}
	if len(racing) == 0 {
		_, err := again.concludeEarly(gaps.text(s))
		return gaps.verdict, err
	}
	again.remark(gaps.text(s) + "\nWith the race detector:\n")
	again.reuseBuilds(probe)
	verdict, err := again.runSeeds(ctx, ctx)
	return max(verdict, gaps.verdict), err
}

// withRaceDetector returns a session for some of the tests.
func (s *session) withRaceDetector(tests testsByPackage) *session {
	o := s.Options
	o.Race = true
	o.Runs = raceSeeds
	o.Hunt = 0
	o.NoOrders = true
	other := &session{Options: o, tools: s.tools, sources: s.sources, progress: s.progress, toRunner: s.toRunner, known: s.known}
	other.only = tests
	other.claimed = s.claimed
	return other
}

// reuseBuilds stands in for prepare. Even a build that is cached may take longer than what is left of the budget.
func (s *session) reuseBuilds(built *session) {
	s.candidates = built.candidates
	for _, p := range built.packages {
		if tests := s.only[p.importPath]; tests != nil {
			s.packages = append(s.packages, &pkg{
				importPath: p.importPath,
				dir:        p.dir,
				module:     p.module,
				target:     p.target,
				shared:     p.shared,
				testFiles:  p.testFiles,
				changes:    p.changes,
				binary:     p.binary,
				code:       p.code,
				tests:      tests,
				onlySetup:  p.onlySetup,
			})
		}
	}
}

// passedWithGoroutines returns the tests that have passed, and that can have a data race.
func (s *session) passedWithGoroutines() testsByPackage {
	hasProblem := func(r *record) bool { return r.class().isProblem() }
	isConcurrent := func(r *record) bool { return r.concurrent || r.parallel }
	tests := testsByPackage{}
	for _, p := range s.packages {
		for _, e := range p.series {
			if e.grouping != alone || e.constant || p.onlySetup {
				continue
			}
			if family := p.families[e.tests[0]]; slices.ContainsFunc(family, isConcurrent) && !slices.ContainsFunc(family, hasProblem) {
				tests[p.importPath] = append(tests[p.importPath], e.tests[0])
			}
		}
	}
	return tests
}

// withRaces returns the tests in which the detector has found a race.
func (s *session) withRaces() testsByPackage {
	isRace := func(f *failure) bool { return f.outcome != nil && f.outcome.symptom == raceSymptom }
	hasRace := func(r *record) bool {
		return slices.ContainsFunc(slices.Concat(r.alone.failures, r.together.failures), isRace)
	}
	tests := testsByPackage{}
	for _, p := range s.packages {
		// A race between parallel tests is reported for one of them, and needs the others too.
		together := slices.ContainsFunc(p.order, func(r *record) bool { return slices.ContainsFunc(r.together.failures, isRace) })
		for _, top := range slices.Sorted(maps.Keys(p.families)) {
			if slices.ContainsFunc(p.families[top], func(r *record) bool { return hasRace(r) || together && r.parallel }) {
				tests[p.importPath] = append(tests[p.importPath], top)
			}
		}
	}
	return tests
}
