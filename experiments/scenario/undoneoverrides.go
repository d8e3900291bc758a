package scenario

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario/internal/short"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/text/prose"
)

// SetInVain returns a note for each --set override that a sweep undoes by setting the same key, and for each factor whose
// levels a narrower setting makes equal or partly replaces.
func (s *Scenario) SetInVain() (notes []string) {
	for _, f := range s.Vary {
		for _, set := range s.set {
			if why := s.whyInVain(f, set); why != "" {
				notes = append(notes, "the override "+document.Shorten(set, 80)+" has no effect"+why)
			}
		}
		if note := s.equalLevels(f); note != "" {
			notes = append(notes, note)
		} else {
			notes = append(notes, s.replacedParts(f)...)
		}
	}
	return notes
}

// whyInVain returns the rest of the note if a factor sets the key of an override, and otherwise "".
func (s *Scenario) whyInVain(f sweepspec.Variable, set string) string {
	path := precedence.Path(set)
	var labels []string
	for _, level := range f.Levels {
		if slices.ContainsFunc(level.Overrides, func(o document.Override) bool { return o.Path == path }) {
			labels = append(labels, level.Label)
		}
	}
	switch {
	case precedence.Appends(path): // a second item does not undo the first
		return ""
	case f.Name == s.document.FactorName(path) && !f.Cases:
		return fmt.Sprintf(", since %s is varied: use --vary %s to run only this value", path, document.Shorten(set, 80))
	case labels == nil:
		return variedPart(f, set)
	case len(labels) < len(f.Levels):
		return fmt.Sprintf(" at %s=%s, since a case sets %s itself", f.Name, strings.Join(labels, ", "), path)
	}
	return fmt.Sprintf(", since every case of %s sets %s", f.Name, path)
}

// variedPart returns the rest of the note if a factor sets a key that the value of an override spells out, and otherwise "".
func variedPart(f sweepspec.Variable, set string) string {
	o, _ := document.ParseOverride(set) // the scenario has been read
	for _, varied := range f.Paths() {
		if spellsOut(o, varied.Path) {
			return fmt.Sprintf(" on %s, since that is varied", varied.Path)
		}
	}
	return ""
}

// spellsOut reports whether the value of an override is a mapping that gives the key at a path.
func spellsOut(o document.Override, path string) bool {
	return precedence.Contains(o.Path, path) && o.Value.Given(path[len(o.Path)+1:]) != nil
}

// replacedParts returns a note for each key that a level of a factor spells out, and that a narrower override or factor sets.
func (s *Scenario) replacedParts(f sweepspec.Variable) (notes []string) {
	levels := f.Levels[:min(len(f.Levels), maxLevelsCompared)]
	note := func(path, why string) {
		var labels []string
		for _, level := range levels {
			if slices.ContainsFunc(level.Overrides, func(o document.Override) bool { return spellsOut(o, path) }) {
				labels = append(labels, level.Label)
			}
		}
		if labels != nil {
			const maxNamed = 3
			named := strings.Join(prose.Truncated(labels, maxNamed), ", ")
			notes = append(notes, fmt.Sprintf("the setting %s=%s has no effect on %s, since %s", f.Name, named, path, why))
		}
	}

	for _, set := range s.set {
		note(precedence.Path(set), "the override "+document.Shorten(set, 80)+" sets it too")
	}
	for _, other := range s.Vary {
		if other.Name == f.Name {
			continue
		}
		for _, varied := range other.Paths() {
			note(varied.Path, "the factor "+other.Name+" sets it too")
		}
	}
	return notes
}

// maxLevelsCompared limits the work for a note.
const maxLevelsCompared = 100

// equalLevels returns a note if narrower settings replace all that two levels of a factor differ in, and otherwise "". For
// example, lan and wan differ only in network.latency.
func (s *Scenario) equalLevels(f sweepspec.Variable) string {
	var others []short.Override
	for _, g := range s.Vary {
		if g.Name != f.Name {
			others = append(others, short.Levels(g.Levels[0].Overrides)...)
		}
	}
	others = slices.Concat(s.overrides, others)
	narrower := narrowerPaths(f, others)
	if narrower == nil {
		return ""
	}

	labels := map[string]string{} // by the scenario that the level gives
	for _, level := range f.Levels[:min(len(f.Levels), maxLevelsCompared)] {
		all := short.Ordered(slices.Concat(others, short.Levels(level.Overrides)))
		at, _ := s.grafted(all, nil, true) // the sweep reports any problem
		settings := fmt.Sprint(at.document.Plain())
		if earlier, isEqual := labels[settings]; isEqual {
			return fmt.Sprintf("the levels %s and %s of %s are the same, because of the setting of %s", earlier, level.Label, f.Name, strings.Join(narrower, " and "))
		}
		labels[settings] = level.Label
	}
	return ""
}

// narrowerPaths returns the paths of the overrides that change a part of what a factor sets.
func narrowerPaths(f sweepspec.Variable, overrides []short.Override) (paths []string) {
	wide := f.Paths()
	for _, o := range overrides {
		contains := func(w document.Override) bool { return precedence.Contains(w.Path, o.Path) }
		if slices.ContainsFunc(wide, contains) && !precedence.Appends(o.Path) && !slices.Contains(paths, o.Path) {
			paths = append(paths, o.Path)
		}
	}
	return paths
}
