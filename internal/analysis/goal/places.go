package goal

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/text/prose"
)

// Subject returns the start of a sentence on some goals, such as "the goal a<2 is".
func Subject(goals []Goal) string {
	wanted := prose.And(prose.Strings(goals, Goal.String))
	if len(goals) == 1 {
		return "the goal " + wanted + " is"
	}
	return "the goals " + wanted + " are"
}

// Stretch returns "from 1s to 2s", or "at 1s" if both ends are the same.
func Stretch(from, to string) string {
	if from == to {
		return "at " + from
	}
	return "from " + from + " to " + to
}

// place is the position of a candidate along the numeric factor that has the most levels.
type place struct {
	candidate int
	others    string // the levels of the other factors
	level     string // KEY=VALUE
	document.Quantity
}

// whereMet names all candidates whose points meet the goals, as in "from rate=10/s to 60/s" or "at nodes=3 and at nodes=5".
func whereMet(candidates []Candidate, points []Point) string {
	isMet := func(candidate int) bool { return points[candidate].Judgment() == Met }
	var phrases []string
	places := placesOf(candidates)
	for i := 0; i < len(places); i++ {
		first := places[i]
		if !isMet(first.candidate) {
			continue
		}
		for i+1 < len(places) && isMet(places[i+1].candidate) && areAdjacent(places[i], places[i+1]) {
			i++
		}
		if places[i] == first {
			phrases = append(phrases, "at "+candidates[first.candidate].Label)
			continue
		}
		_, to, _ := strings.Cut(places[i].level, "=")
		phrase := Stretch(first.level, to)
		if first.others != "" {
			phrase += " with " + first.others
		}
		phrases = append(phrases, phrase)
	}
	const limit = 8
	if len(candidates[0].Levels) > 1 { // then a phrase has commas of its own
		return strings.Join(prose.Truncated(phrases, limit), "; ")
	}
	return prose.Few(phrases, limit)
}

// areAdjacent reports whether a range may stand for two neighbors in a list.
func areAdjacent(a, b place) bool {
	// "From 3 to 5" would include 4, but odd and even counts may differ, as for a majority.
	const smallCount = 10
	isCount := a.Written == "" && a.Value == math.Round(a.Value) && b.Value == math.Round(b.Value)
	skipsCount := isCount && (b.Value == a.Value+2 || a.Value < smallCount && b.Value > a.Value+1)
	return a.level != "" && a.others == b.others && !skipsCount
}

// placesOf returns the candidates by the other factors, and then in ascending order. Without a numeric factor they keep their
// order, and have no levels.
func placesOf(candidates []Candidate) []place {
	var best []place
	for i := range candidates {
		best = append(best, place{candidate: i})
	}
	mostLevels := 1
	for factor := range candidates[0].Levels {
		if places, levels := placesAlong(candidates, factor); levels > mostLevels {
			best = places
			mostLevels = levels
		}
	}
	return best
}

// placesAlong returns the places of the candidates along a factor, and its number of levels. That is 0 unless all are numbers.
func placesAlong(candidates []Candidate, factor int) (places []place, levels int) {
	seen := map[string]bool{}
	rank := map[string]int{} // of the other factors' levels, in the user's order
	for i, c := range candidates {
		p := place{candidate: i, level: c.Levels[factor]}
		p.others = strings.Join(slices.Delete(slices.Clone(c.Levels), factor, factor+1), ", ")
		_, value, _ := strings.Cut(p.level, "=")
		q, isQuantity := document.QuantityOf(level.Value(value))
		if !isQuantity {
			return nil, 0
		}
		p.Quantity = q
		places = append(places, p)
		seen[p.level] = true
		if _, isRanked := rank[p.others]; !isRanked {
			rank[p.others] = i
		}
	}
	slices.SortStableFunc(places, func(a, b place) int {
		return cmp.Or(cmp.Compare(rank[a.others], rank[b.others]), cmp.Compare(a.Value, b.Value))
	})
	return places, len(seen)
}
