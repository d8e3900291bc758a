package gotest

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// This file reports the tests with goroutines that the race detector has not checked.

// raceGap is a reason why the detector has not checked a test.
type raceGap struct {
	why string
	// lasting says that more time would not help. Such a gap hides every race for good, so it also counts if --fail-on
	// selects only the class of data races.
	lasting bool
	class   class
}

var outOfTime = raceGap{why: "No run ended in time. Raise --budget, or pass --race=false.", class: untested}

func cannotBuild(complaint string) *raceGap {
	why := strings.TrimSpace(complaint) + "\nThe detector needs cgo and a C compiler. To test without it, pass --race=false."
	return &raceGap{why: why, lasting: true, class: untested}
}

// gapOf returns why a session with the detector has no result for a top-level test, or nil.
func (s *session) gapOf(importPath, test string) *raceGap {
	for _, p := range s.packages {
		switch r := p.records[test]; {
		case p.importPath != importPath:
		case p.buildError != "":
			return cannotBuild(p.buildError)
		case p.onlySetup:
			return &raceGap{why: "The package's setup fails with the detector. Pass -race to see how.", lasting: true, class: untested}
		case !slices.Contains(p.tests, test): // its author has excluded it
		case r == nil || r.class() == untested:
			return &outOfTime
		case r.class() == cannotBeSimulated && r.unsimulated != "":
			return &raceGap{why: r.unsimulated, class: cannotBeSimulated}
		}
	}
	return nil
}

// raceGaps holds the gaps of a session, and what they contribute to the exit code.
type raceGaps struct {
	list    []raceGap
	tests   map[raceGap][]*record
	verdict sim.Verdict
}

// raceGaps collects the gaps of some tests that have passed without the detector.
func (s *session) raceGaps(tests testsByPackage, gapOf func(importPath, test string) *raceGap) raceGaps {
	gaps := raceGaps{tests: map[raceGap][]*record{}}
	for _, p := range s.packages {
		for _, name := range tests[p.importPath] {
			gap := gapOf(p.importPath, name)
			if gap == nil {
				continue
			}
			if gaps.tests[*gap] == nil {
				gaps.list = append(gaps.list, *gap)
			}
			r := p.record(p, name)
			gaps.tests[*gap] = append(gaps.tests[*gap], r)
			if s.verdictOfClass(r, gap.class) != sim.Pass || gap.lasting && s.verdictOfClass(r, flaky) != sim.Pass {
				gaps.verdict = sim.Undecided
			}
		}
	}
	return gaps
}

const notCheckedForRaces = "Not tested with the race detector"

func (g raceGaps) text(s *session) (text string) {
	for _, gap := range g.list {
		var titles []string
		for _, r := range g.tests[gap] {
			titles = append(titles, s.title(r))
		}
		text += "\n" + notCheckedForRaces + ": " + s.some(titles) + "\n" + indent(gap.why+"\n")
	}
	return text
}

// junitSuites returns a skipped case for each test, as for any other that is undecided.
func (g raceGaps) junitSuites() []junitSuite {
	if len(g.list) == 0 {
		return nil
	}
	suite := junitSuite{Name: "race detector"}
	for _, gap := range g.list {
		for _, r := range g.tests[gap] {
			problem := &junitProblem{notCheckedForRaces, gap.why}
			suite.Cases = append(suite.Cases, junitCase{Package: r.p.importPath, Name: r.name + " -race", Seconds: "0", Skipped: problem})
		}
	}
	suite.Tests = len(suite.Cases)
	suite.Skipped = len(suite.Cases)
	return []junitSuite{suite}
}
