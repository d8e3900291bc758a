package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/search/pool"
	"lightcone/internal/text/mismatch"
)

// points validates the scenario at every point of the sweep's grid. A problem that occurs at several points is reported
// only for the first.
func (s *Sweep) points() document.Problems {
	g := gathering{index: map[document.Problem]int{}}
	check := func(i int) document.Problems { return s.point(i) }
	for problems := range pool.InOrder(0, pool.UpTo(s.size()), check) {
		g.add(problems)
	}
	return g.all()
}

// levels validates each value of each varied parameter separately, holding the other parameters at their first value.
func (s *Sweep) levels() document.Problems {
	g := gathering{index: map[document.Problem]int{}}
	for _, point := range s.levelPoints() {
		g.add(s.point(point))
	}
	return g.all()
}

// levelPoints returns the first point, and the points that differ from it in the level of one factor, in grid order.
// The points of a search form no grid, so it returns all of them.
func (s *Sweep) levelPoints() []int {
	if s.listed != nil {
		return slices.Collect(pool.UpTo(len(s.listed)))
	}
	points, step := []int{0}, 1
	for _, f := range slices.Backward(s.Factors) {
		for l := 1; l < len(f.Levels); l++ {
			points = append(points, l*step)
		}
		step *= len(f.Levels)
	}
	return points
}

// point returns the problems with the scenario and the expectations at one point.
func (s *Sweep) point(index int) document.Problems {
	if s.cache.isPlain(index) {
		return nil
	}
	p := s.Point(index)
	at, err := s.cache.get(s, index)
	if problems, ok := err.(document.Problems); ok {
		return problems
	}
	names := s.names(at, p)
	var problems document.Problems
	for i := range s.Scenario.Expect {
		e := &s.Scenario.Expect[i]
		if !applies(e, s, p) {
			continue
		}
		for _, f := range e.Formulas() {
			if _, err := f.Formula.Evaluate(names); err != nil {
				v := s.Scenario.Document().Get("expect").Items[i].Get(f.Key)
				problem := v.Problem(document.Element("$.expect", i)+"."+f.Key, v.String()+", which is "+err.Error(), document.WantFormula)
				problem.Point = p.Label
				problems = append(problems, problem)
			}
		}
	}
	if err == nil && len(problems) == 0 && len(at.Files()) == 0 {
		s.cache.setPlain(index)
	}
	return problems
}

// names returns the variables that formulas can use at a point.
func (s *Sweep) names(at *scenario.Scenario, p sweepspec.Point) map[string]any {
	names := at.Names()
	short := map[string]int{}
	for _, f := range s.Factors {
		short[document.ShortName(f.Name)]++
	}
	for i, f := range s.Factors {
		l := f.Levels[p.Levels[i]]
		v := document.LevelValue(l.Label, l.Value)
		names[document.Identifier(f.Name)] = v
		if short[document.ShortName(f.Name)] == 1 {
			names[document.ShortName(f.Name)] = v
		}
	}
	return names
}

// gathering collects validation errors from the points of a sweep and merges duplicates.
type gathering struct {
	index    map[document.Problem]int // each problem's index in problems, keyed without its point
	problems document.Problems
	more     []int // for each problem, the number of further points that have it
}

func (g *gathering) add(ps document.Problems) {
	for _, p := range ps {
		bare := p
		bare.Point = ""
		at, seen := g.index[bare]
		if !seen {
			g.index[bare] = len(g.problems)
			g.problems, g.more = append(g.problems, p), append(g.more, 0)
			continue
		}
		if g.problems[at].Point != p.Point {
			g.more[at]++
		}
	}
}

func (g *gathering) all() document.Problems {
	for i, n := range g.more {
		if p := &g.problems[i]; n > 0 && p.Point != "" {
			p.Point += fmt.Sprintf(" and %d more", n)
		}
	}
	return g.problems
}

// plots reports plots that do not fit the grid, and plots with the same file name.
func (s *Sweep) plots() (problems document.Problems) {
	seen := map[string]bool{}
	for i, p := range s.Scenario.Plot {
		v := s.Scenario.Document().Get("plot").Items[i]
		path := document.Element("$.plot", i)
		if err := p.Check(s.Factors, s.wanted()); err != nil && !slices.ContainsFunc(s.Scenario.Vary, sweepspec.Variable.Replaced) {
			for _, e := range document.Unjoined(err) {
				m := mismatch.Of(errors.Unwrap(e)) // without the package prefix
				want := cmp.Or(m.Want, "a plot that can be drawn")
				problems = append(problems, v.Problem(path, document.Shorten(m.Got, 200), document.Shorten(want, 300)))
			}
		}
		if name := p.FileName(); seen[name] {
			problems = append(problems, v.Problem(path, "a second plot called "+name, "a different name: set name"))
		} else {
			seen[name] = true
		}
	}
	return problems
}

// applies reports whether an expectation applies at a point.
func applies(e *sweepspec.Expect, s *Sweep, p sweepspec.Point) bool {
	for _, l := range e.Where {
		for i, f := range s.Factors {
			if f.Name == l.Factor && f.Levels[p.Levels[i]].Label != l.Level {
				return false
			}
		}
	}
	return true
}
