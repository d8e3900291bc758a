package sweepspec

import (
	"math"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/sweep/runs"
)

// Point is one point of the grid.
type Point struct {
	Index  int
	Levels []int    // the index of each factor's level
	Set    []string // the overrides that produce the point
	Label  string   // the levels as text: network.loss=0.1, policy=none
}

// MaxPoints is the maximum number of points in a grid.
const MaxPoints = 1_000_000

// Factors returns the factors in the form that a results table uses.
func (y Vary) Factors() []runs.Factor {
	factors := []runs.Factor{}
	for _, f := range y {
		factors = append(factors, f.factor())
	}
	return factors
}

// factor converts a variable to a runs.Factor. It is numeric if all its levels, or the names of all its cases, are
// numbers with the same unit.
func (f Variable) factor() runs.Factor {
	t := runs.Factor{Name: f.Name, Numeric: true}
	hasUnit := false
	for _, s := range f.Levels {
		v := s.value
		if v == nil {
			v = level.Value(s.Label)
		}
		q, ok := document.QuantityOf(v)
		fitsAnyUnit := s.value != nil && isPlainZero(q)
		if !hasUnit && !fitsAnyUnit {
			t.Unit = q.Unit
			hasUnit = true
		}
		t.Numeric = t.Numeric && ok && (q.Unit == t.Unit || fitsAnyUnit)
		t.Levels = append(t.Levels, runs.Level{Label: s.Label, Value: q.Value})
	}
	if !t.Numeric {
		t.Unit = ""
		for i := range t.Levels {
			t.Levels[i].Value = math.NaN()
		}
	}
	return t
}

// isPlainZero reports whether a quantity is 0 without a unit.
func isPlainZero(q document.Quantity) bool { return q == document.Quantity{} }

// Size returns the number of points in the grid, or math.MaxInt64 if that overflows.
func (y Vary) Size() int {
	n := 1
	for _, f := range y {
		if k := len(f.Levels); k > 0 && n > math.MaxInt64/k {
			return math.MaxInt64
		}
		n *= len(f.Levels)
	}
	return n
}

// Point returns the i-th point.
func (y Vary) Point(i int) Point {
	p := Point{Index: i, Levels: make([]int, len(y))}
	for f := len(y) - 1; f >= 0; f-- {
		n := len(y[f].Levels)
		p.Levels[f] = i % n
		i /= n
	}
	var labels []string
	for f, l := range p.Levels {
		s := y[f].Levels[l]
		labels = append(labels, y[f].Name+"="+s.Label)
		for _, o := range s.Overrides {
			p.Set = append(p.Set, o.String())
		}
	}
	p.Label = strings.Join(labels, ", ")
	return p
}

// Clashes reports factors that set the same value at a point under different paths, such as faults[0] and
// faults[crash].
func (y Vary) Clashes(root *document.Value, p Point) (problems document.Problems) {
	var taken []document.Override
	for f, l := range p.Levels {
		mine := len(taken)
		for _, o := range y[f].Levels[l].Overrides {
			o.Steps, _ = document.Settled(root, o.Steps)
			for _, other := range taken[:mine] {
				if clash(o, other) {
					problems = append(problems, o.Value.Problem(o.Path, o.Path+", which "+other.Path+" sets too", "factors that set different values"))
				}
			}
			taken = append(taken, o)
		}
	}
	return problems
}
