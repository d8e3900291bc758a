package gotest

import (
	"context"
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

// checkRaces reports the data races of the tests that have passed. It follows the report of the other seeds, since it needs a
// build of its own. It finds nothing where the race detector is not available.
func (s *session) checkRaces(ctx context.Context) (sim.Verdict, error) {
	concurrent := s.passedWithSeeds()
	if s.Race || s.NoRaceSeeds || s.Runs == 1 || len(s.Order) > 0 || len(concurrent) == 0 {
		return sim.Pass, nil
	}
	probe := s.withRaceDetector(concurrent)
	probe.Stdout = io.Discard
	probe.JSON = false
	probe.progress = &progress.Line{Out: io.Discard}
	s.progress.Set("running %d seeds with the race detector", raceSeeds)
	if probe.prepare(ctx) != nil || probe.survey(ctx) != nil || ctx.Err() != nil {
		return sim.Pass, nil
	}
	racing := probe.withRaces()
	s.progress.Set("")
	if len(racing) == 0 {
		return sim.Pass, nil
	}

	again := s.withRaceDetector(racing)
	again.earlierSuites = s.junitSuites()
	again.remark("\nWith the race detector:\n")
	if err := again.prepare(ctx); err != nil {
		return sim.Undecided, err
	}
	return again.runSeeds(ctx, ctx)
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

// passedWithSeeds returns the tests that have passed, and whose runs depend on their seeds, as those with goroutines do.
func (s *session) passedWithSeeds() testsByPackage {
	tests := testsByPackage{}
	for _, p := range s.packages {
		for _, e := range p.series {
			if e.grouping != alone || e.constant || p.onlySetup {
				continue
			}
			hasProblem := func(r *record) bool { return r.class().isProblem() }
			if family := p.families[e.tests[0]]; len(family) > 0 && !slices.ContainsFunc(family, hasProblem) {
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
