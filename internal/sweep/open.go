package sweep

import (
	"errors"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
)

// New opens a scenario by name or path, as c.Open does, applies the options, and returns its sweep. The error lists all
// problems at all points. If the grid has more than 100 points, New validates only each level separately; call Check
// for the rest.
func New(c *scenario.Catalog, arg string, o Options) (*Sweep, error) {
	var study scenario.Study
	s, err := o.Read(func(sets ...string) (s *scenario.Scenario, err error) {
		s, study, err = c.Open(arg, sets...)
		return s, err
	})
	if err != nil {
		return nil, err
	}
	return From(s, study, o)
}

// Read calls read with the overrides in o.Set. If the scenario is invalid, it tries again with the factors in o.Vary, which
// may supply a missing key. They come only second, since a factor that selects cases needs the scenario's own.
func (o Options) Read(read func(sets ...string) (*scenario.Scenario, error)) (*scenario.Scenario, error) {
	s, err := read(o.Set...)
	before, isInvalid := errors.AsType[document.Problems](err)
	if !isInvalid || len(o.Vary) == 0 {
		return s, err
	}
	sets := slices.Clone(o.Set)
	for _, text := range o.Vary {
		// A plain name may also select among the cases of a factor, which only the scenario knows.
		name, levels, _ := document.CutPath(text, '=')
		definesFactor := strings.HasPrefix(strings.TrimSpace(levels), "{")
		isKey := strings.Contains(name, ".") || slices.ContainsFunc(before, func(p document.Problem) bool { return p.Path == "$."+name })
		if set, wrong := varying(nil, text, true); wrong == nil && (isKey || definesFactor) { // From reports the others
			sets = append(sets, set)
		}
	}
	s, errWithFactors := read(sets...)
	after, _ := errors.AsType[document.Problems](errWithFactors)
	isSolved := func(p document.Problem) bool { return !slices.Contains(after, p) }
	if !slices.ContainsFunc(before, isSolved) {
		return nil, err
	}
	return s, o.named(errWithFactors)
}

// From is like New, for a scenario that has been read with the overrides in o.Set, or by [Options.Read]. study may be nil.
func From(s *scenario.Scenario, study scenario.Study, o Options) (*Sweep, error) {
	sets, err := o.overrides(s)
	if err != nil {
		return nil, err
	}
	advice := o.rangeAdvice(s)
	if s, err = s.Anew(sets...); err != nil {
		return nil, errors.Join(o.named(err), advice)
	}
	w, err := Of(s, study)
	if err != nil {
		return nil, errors.Join(o.named(err), advice)
	}
	w.options = o
	return w, nil
}

// Of returns the sweep that a scenario declares. study may be nil. It validates the sweep as New does.
func Of(s *scenario.Scenario, study scenario.Study) (*Sweep, error) {
	w := &Sweep{Scenario: s, Study: study, Factors: s.Vary.Factors()}
	n := s.Vary.Size()
	if n > sweepspec.MaxPoints {
		return nil, w.tooLarge(n)
	}
	if err := w.tabular(); err != nil {
		return nil, err
	}
	check := w.points
	if n > checkedPoints {
		check = w.levels
	}
	problems := check()
	problems = append(problems, w.plots()...)
	if err := problems.Sorted(); err != nil {
		return nil, err
	}
	if s.Vary.Searched() < 0 {
		return w, nil
	}
	var err error
	if w.search, err = newSearch(w); err != nil {
		return nil, err
	}
	return w, nil
}

// tabular checks, before anything is run, that the names of the varied parameters and their values can be stored in a
// results table.
func (s *Sweep) tabular() error {
	t := runs.Table{Factors: s.Factors, Points: [][]int{s.Point(0).Levels}, Rows: []runs.Row{{Seed: 1, Verdict: "pass", Digest: scenario.Hex(0)}}}
	return t.Check()
}

// Check validates every point of a grid that was too large for New to do so. It also calls Build.
func (s *Sweep) Check() error {
	if s.size() > checkedPoints {
		if err := s.options.named(s.points().Sorted()); err != nil {
			return err
		}
	}
	return s.Build()
}
