// Package asfile writes a scenario and its overrides as one file that gives the same runs.
//
// For a single run, the overrides are simply written into the text. In a sweep, a level may replace the key that an override
// changes, and a short form may stand for other values at each point. Such overrides are also written into the levels.
package asfile

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing/fstest"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/sweep"
)

// Text returns the text of a scenario with its overrides written in. With expanded, short forms are written in full. It is
// an error if the text would not give the same scenario or, if that has a sweep, the same at every point.
func Text(s *scenario.Scenario, expanded bool) (string, error) {
	dir := dataFiles(s)
	text, err := rewritten(s, dir, nil, expanded)
	if err != nil {
		return "", err
	}
	if len(s.Vary) == 0 && namesPrograms(s) {
		return text, nil
	}
	point, isSame := compare(s, dir, text)
	if isSame {
		return withCaveat(s, dir, text), nil
	}
	if len(s.Vary) == 0 {
		if !expanded { // an override has changed what another short form stands for
			return Text(s, true)
		}
		return "", fmt.Errorf("lightcone: the settings cannot be written into %s without changing its run; give them to run instead", s.Name)
	}
	for _, restored := range [][]string{nil, {"clients", "faults"}, {"clients", "faults", "network"}} {
		text, err := rewritten(s, dir, levelEdits(s, restored), expanded)
		if _, isSame := compare(s, dir, text); err == nil && isSame {
			return withCaveat(s, dir, text), nil
		}
	}
	if expanded {
		return "", fmt.Errorf("lightcone: a short form of %s stands for other values at %s, so one expansion does not fit its sweep; "+
			"omit --expand, or add --set vary=null", s.Name, point)
	}
	return "", fmt.Errorf("lightcone: the settings cannot be written into the sweep of %s without changing it at %s; "+
		"give them to sweep instead, or add --set vary=null", s.Name, point)
}

// withCaveat adds a comment to the text of a sweep if a single run of it would differ. A single run ignores vary, but a short
// form that is written in full keeps the values that suit all points.
func withCaveat(s *scenario.Scenario, dir fs.FS, text string) string {
	if len(s.Vary) == 0 {
		return text
	}
	if copied, err := s.Catalog().ReadIn(dir, s.Name+".yaml", []byte(text)); err == nil && scenario.HaveSameSettings(s, copied) {
		return text
	}
	return "# These defaults suit the whole sweep. A single run of the original scenario has others.\n" + text
}

// namesPrograms reports whether a scenario has paths of programs, so that its text can be read only in its own folder.
func namesPrograms(s *scenario.Scenario) bool {
	switch s.System().(type) {
	case scenario.Compiled, scenario.External:
		return true
	}
	return false
}

func rewritten(s *scenario.Scenario, dir fs.FS, edits []string, expanded bool) (string, error) {
	if len(s.Set())+len(edits) == 0 && !expanded {
		return s.Source(), nil
	}
	return s.Catalog().Rewritten(dir, s.Name+".yaml", s.Source(), slices.Concat(s.Set(), edits), expanded)
}

// Files returns the data files of a scenario, and those of the points that it varies over.
func Files(s *scenario.Scenario) []scenario.Attachment {
	if _, isCompiled := s.System().(scenario.Compiled); isCompiled || len(s.Vary) == 0 { // a plan would build the programs
		return s.Files()
	}
	return (&sweep.Sweep{Scenario: s, Factors: s.Vary.Factors()}).Plan().Files
}

func dataFiles(s *scenario.Scenario) fstest.MapFS {
	dir := fstest.MapFS{}
	for _, file := range Files(s) {
		dir[file.Name] = &fstest.MapFile{Data: []byte(file.Text)}
	}
	return dir
}

// maxCompared keeps a grid of a million points from being expanded twice.
const maxCompared = 1000

// compare reports whether a text gives the same scenario as s or, if s has a sweep, at each point. If not, it names a point that
// differs.
func compare(s *scenario.Scenario, dir fs.FS, text string) (point string, isSame bool) {
	copied, err := s.Catalog().ReadIn(dir, s.Name+".yaml", []byte(text))
	if err != nil || len(s.Vary) == 0 && !scenario.HaveSameSettings(s, copied) {
		return s.Vary.Point(0).Label, false
	}
	for _, i := range somePoints(s.Vary) {
		p := s.Vary.Point(i)
		want, refusal := s.At(p)
		got, err := copied.At(copied.Vary.Point(i))
		if refusal != nil && err != nil {
			continue // the sweep refuses the point either way
		}
		if refusal != nil || err != nil || !scenario.HaveSameSettings(want, got) {
			return p.Label, false
		}
	}
	return "", true
}

// somePoints returns all points of a small grid. Of a large one, it returns those that differ from the first in one level.
func somePoints(vary sweepspec.Vary) (points []int) {
	if vary.Size() <= maxCompared {
		for i := range vary.Size() {
			points = append(points, i)
		}
		return points
	}
	step := 1
	for _, f := range slices.Backward(vary) {
		for level := range min(len(f.Levels), maxCompared) {
			points = append(points, level*step)
		}
		if step > sweepspec.MaxPoints {
			break // no sweep takes such a grid, and the step would overflow
		}
		step *= len(f.Levels)
	}
	return points
}

// levelEdits returns the overrides that write the scenario's overrides into each level that would replace them. The levels
// of the first factor also get the keys in restored as they were before any override inside them, which is their short form.
func levelEdits(s *scenario.Scenario, restored []string) (edits []string) {
	overrides := effective(s)
	for i, f := range s.Vary {
		var cases []string
		isChanged := false
		for _, level := range f.Levels {
			own := level.Overrides
			if i == 0 {
				own = slices.Concat(shortForms(s, overrides, restored), own)
			}
			inside := slices.DeleteFunc(slices.Clone(overrides), func(o document.Override) bool { return !isReplaced(o, own) })
			all := slices.Concat(joinAppends(inside), own)
			isChanged = isChanged || len(all) > len(level.Overrides)
			cases = append(cases, document.Quoted(level.Label)+": "+mapping(all))
		}
		if isChanged {
			edits = append(edits, "vary."+f.Name+"={cases: {"+strings.Join(cases, ", ")+"}}")
		}
	}
	return edits
}

// effective returns the overrides of a scenario, without those that a later one or a factor sets again.
func effective(s *scenario.Scenario) (overrides document.Overrides) {
	for _, set := range s.Set() {
		o, _ := document.ParseOverride(set) // the scenario has been read
		if !precedence.Appends(o.Path) {
			overrides = slices.DeleteFunc(overrides, func(earlier document.Override) bool { return earlier.Path == o.Path })
		}
		if precedence.Appends(o.Path) || !isVaried(s, o.Path) {
			overrides = append(overrides, o)
		}
	}
	return overrides
}

func isVaried(s *scenario.Scenario, path string) bool {
	return slices.ContainsFunc(s.Vary, func(f sweepspec.Variable) bool { return f.Sets(path) })
}

// isReplaced reports whether a level replaces a key that contains the key of an override, and does not set that key itself.
func isReplaced(o document.Override, level document.Overrides) bool {
	contains := func(other document.Override) bool { return precedence.Contains(other.Path, o.Path) }
	setsAgain := func(other document.Override) bool { return other.Path == o.Path && !precedence.Appends(o.Path) }
	return slices.ContainsFunc(level, contains) && !slices.ContainsFunc(level, setsAgain)
}

// shortForms returns the values of top-level keys without the overrides inside them. It leaves out the keys that have no
// such override, and those that a factor sets.
func shortForms(s *scenario.Scenario, overrides document.Overrides, keys []string) (forms document.Overrides) {
	root := s.Written()
	for _, key := range keys {
		value := root.Get(key)
		for _, o := range overrides {
			if o.Path == key {
				value = o.Value
			}
		}
		isOpened := slices.ContainsFunc(s.Set(), func(set string) bool {
			path := precedence.Path(set)
			return precedence.Contains(key, path) && !precedence.Appends(path) // a further item leaves the others short
		})
		if value == nil {
			value = &document.Value{Shape: document.Null}
		}
		if isOpened && !isVaried(s, key) {
			forms = append(forms, document.Override{Path: key, Value: value})
		}
	}
	return forms
}

// joinAppends turns the overrides that each append an item to a list into one, since a case has each key only once.
func joinAppends(overrides document.Overrides) (joined document.Overrides) {
	for _, o := range overrides {
		list, isItem := strings.CutSuffix(o.Path, "[]")
		if !isItem {
			joined = append(joined, o)
			continue
		}
		i := slices.IndexFunc(joined, func(other document.Override) bool { return other.Path == list+"+" })
		if i < 0 {
			i = len(joined)
			joined = append(joined, document.Override{Path: list + "+", Value: &document.Value{Shape: document.Sequence}})
		}
		items := joined[i].Value.Clone()
		items.Items = append(items.Items, o.Value)
		joined[i].Value = items
	}
	return joined
}

// mapping returns overrides as a case in YAML, in the order in which they apply.
func mapping(overrides document.Overrides) string {
	var keys []string
	for _, o := range precedence.Order(overrides, func(o document.Override) string { return o.Path }) {
		keys = append(keys, document.Quoted(o.Path)+": "+o.Value.Typable())
	}
	return "{" + strings.Join(keys, ", ") + "}"
}
