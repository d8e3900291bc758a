package scenario

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/document"
	"lightcone/experiments/grid"
)

// SetInVain returns a note for each --set override that a sweep undoes, because it sets the same key at every point, or
// replaces a key that contains it.
func (s *Scenario) SetInVain() (notes []string) {
	for _, set := range s.set {
		path, _, _ := strings.Cut(set, "=")
		for _, f := range s.Vary {
			if why := s.whyInVain(f, path, set); why != "" {
				notes = append(notes, "the override "+document.Shorten(set, 80)+" has no effect"+why)
			}
		}
	}
	return notes
}

// whyInVain returns the rest of the note if a factor undoes the override set of a path, and otherwise "".
func (s *Scenario) whyInVain(f grid.Variable, path, set string) string {
	switch {
	case appends(path): // a second item does not undo the first
	case f.Name == s.document.FactorName(path) && !f.Cases:
		return fmt.Sprintf(", since %s is varied: use --vary %s to run only this value", path, document.Shorten(set, 80))
	case f.Sets(path):
		return fmt.Sprintf(", since every case of %s sets %s", f.Name, path)
	}

	var replaced string
	var labels []string
	for _, level := range f.Levels {
		i := slices.IndexFunc(level.Overrides, func(o document.Override) bool { return isInside(path, o.Path) })
		if i >= 0 {
			replaced = level.Overrides[i].Path
			labels = append(labels, level.Label)
		}
	}
	switch {
	case labels == nil:
		return ""
	case !f.Cases:
		return fmt.Sprintf(", since each value of %[1]s replaces all keys of %[1]s: vary one of those keys instead", f.Name)
	case len(labels) < len(f.Levels):
		return fmt.Sprintf(" at %s=%s, where all of %s is replaced: write the setting into each case", f.Name, strings.Join(labels, ", "), replaced)
	}
	return fmt.Sprintf(", since every case of %s replaces all of %s: write the setting into each case", f.Name, replaced)
}

// isInside reports whether a path names a part of what another names.
func isInside(path, outer string) bool {
	return !appends(outer) && (strings.HasPrefix(path, outer+".") || strings.HasPrefix(path, outer+"["))
}

// appends reports whether an override of a path adds an item to a list.
func appends(path string) bool { return strings.Contains(path, "[]") }
