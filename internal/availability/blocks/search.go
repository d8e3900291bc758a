package blocks

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/analysis/limit"
	"lightcone/internal/availability"
)

// Evaluate returns the points of some factors, with their reports.
type Evaluate func(factors []string) ([]Point, error)

// Searched returns the index of the first factor that is a range, such as db=0.98..0.999, or -1.
func Searched(factors []string) int {
	return slices.IndexFunc(factors, func(factor string) bool {
		_, _, isRange := rangeOf(factor)
		return isRange
	})
}

func rangeOf(factor string) (key string, r limit.Range, ok bool) {
	key, values, _ := strings.Cut(factor, "=")
	key = strings.TrimSpace(key)
	from, to, ok := limit.Cut(values)
	r, _ = limit.Between(from, to)
	r.IsWhole = strings.HasSuffix(key, "count")
	switch {
	case r.Unit == "%":
		r.Top = 100
	case r.Unit == "" && r.High <= 1 && !r.IsWhole:
		r.Top = 1
	}
	return key, r, ok
}

// Search finds the values of a range that meet the goals, for each combination of the other factors. One factor must be a range.
// The study has the ends of the range, and the values that the answer names.
func Search(source availability.DiagramText, factors []string, goals []Goal, evaluate Evaluate) (*Study, error) {
	searched := Searched(factors)
	key, span, _ := rangeOf(factors[searched])
	others, err := Vary(source, slices.Delete(slices.Clone(factors), searched, searched+1))
	if err != nil {
		return nil, err
	}
	var all []*limit.Series
	var shown []Point
	for _, other := range others {
		s := limit.NewSeries(span, 0)
		s.Label = other.Label()
		tried := map[float64]Point{}
		for round := s.Next(); round != nil; round = s.Next() {
			for _, step := range round {
				points, err := evaluate(slices.Insert(slices.Clone(other.Levels), searched, key+"="+span.Text(step.Value)))
				if err != nil {
					return nil, err
				}
				tried[step.Value] = points[0]
				s.Add(limit.Look{Step: step, Point: Judge(points, goals).Goal.Points[0]})
			}
		}
		telling := append(s.Shown(), span.Low, span.High)
		slices.Sort(telling)
		for _, v := range slices.Compact(telling) {
			shown = append(shown, tried[v])
		}
		all = append(all, s)
	}

	study := Judge(shown, goals)
	written := asWritten(goals)
	answer, found := limit.Decide(written, key, all)
	chosen := study.Goal.Points[study.Goal.Point]
	study.Goal.Line = fmt.Sprintf("%s At %s, %s.", answer.Line, chosen.Label, chosen.Describe(written))
	for _, note := range found.Notes {
		study.Goal.Line += " " + note
	}
	study.Goal.Judgment = answer.Judgment
	study.Goal.ExitCode = answer.ExitCode
	found.Table = nil // the study has its own
	study.Search = found
	return study, nil
}

// Points returns the points of the study.
func (s *Study) Points() []Point { return s.points }
