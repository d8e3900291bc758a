package scenario

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
)

// completedByVary reads an invalid scenario again, with the first level of each varied key that it needs. It returns that
// scenario with its own problems, or nil if the levels solve none of the given ones. The points of the sweep do not inherit the
// levels, so a case that leaves such a key out is still reported.
func (s *Scenario) completedByVary(overrides []short.Override, problems document.Problems) (*Scenario, document.Problems) {
	if len(problems) == 0 {
		return nil, nil
	}
	supplied := s.firstLevelsOfAbsentKeys()
	if len(supplied) == 0 {
		return nil, nil
	}
	with := func(levels []short.Override) (*Scenario, document.Problems) {
		completed := &Scenario{Name: s.Name, source: s.source, set: s.set, files: s.files, catalog: s.catalog, supplied: levels, inSweep: s.inSweep}
		return completed, completed.build(s.written, slices.Concat(overrides, levels))
	}
	completed, remaining := with(supplied)
	// A key that has a default keeps it, as it would in a scenario that is complete.
	for i := len(supplied) - 1; i >= 0 && len(supplied) > 1; i-- {
		fewer := slices.Delete(slices.Clone(supplied), i, i+1)
		if simpler, others := with(fewer); len(others) <= len(remaining) {
			supplied = fewer
			completed = simpler
			remaining = others
		}
	}
	isSolved := func(p document.Problem) bool {
		return !slices.ContainsFunc(remaining, func(r document.Problem) bool { return r.Path == p.Path && r.Got == p.Got })
	}
	if !slices.ContainsFunc(problems, isSolved) {
		return nil, nil
	}
	x := &completed.expansion
	x.Applied = slices.DeleteFunc(x.Applied, func(o short.Override) bool { return o.IsLevel })
	for _, o := range supplied {
		x.Derived = append(x.Derived, fmt.Sprintf("%s is %s, its first level in vary", o.Path, o.Value.Label()))
		x.Choices = append(x.Choices, "the first level of "+o.Path)
	}
	return completed, remaining
}

func (s *Scenario) firstLevelsOfAbsentKeys() (levels []short.Override) {
	for _, f := range s.Vary {
		if len(f.Levels) == 0 {
			continue
		}
		for _, o := range short.Levels(f.Levels[0].Overrides) {
			// Follow stops at the nearest enclosing value.
			path := "$." + o.Path
			parent := path[:strings.LastIndexByte(path, '.')]
			if s.document.Follow(path) == s.document.Follow(parent) {
				levels = append(levels, o)
			}
		}
	}
	return short.Ordered(levels)
}
