package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/sweep/effect"
	"lightcone/internal/text/prose"
)

// curveTelling describes one curve. Its methods take the indexes of the curve's levels.
type curveTelling struct {
	*telling
	curve  *effect.Curve
	factor string
	brief  bool // the curve is one of several, so the size of its main change is left out
}

func (t *telling) ofCurve(factor int, c *effect.Curve) curveTelling {
	return curveTelling{telling: t, curve: c, factor: t.w.Table.Factors[factor].Name}
}

// predicate says how the metric changes with the factor, in a sentence whose subject is the metric.
func (s curveTelling) predicate() string {
	c := s.curve
	base := s.baseline()
	last := len(c.Levels) - 1
	switch {
	case c.Flat() && last > 1 && c.Means[last].Value == 0 && s.w.rulesOutZero(s.metric, c.Points[last]...):
		return fmt.Sprintf("%s 0 in these runs, but %s", s.verb("are"), noSafeTimeout)
	case c.Flat() && last > 1 && s.doubt(c.Means) == "":
		return fmt.Sprintf("%s %s for every %s", s.verb("are"), s.mean(0), s.factor)
	case c.Numeric && (base <= 0 || base == last || last >= maxLevels):
		return s.course()
	case last == 1:
		return s.against(max(0, base))
	case base >= 0 && last < maxLevels:
		return s.against(base)
	}
	return s.ranking()
}

func (s curveTelling) mean(i int) string {
	if e := s.curve.Means[i]; e.Partial && e.Missing > 0 {
		return s.one(e) // which counts the runs that have a value
	}
	return s.value(s.curve.Means[i])
}

func (s curveTelling) label(i int) string { return s.curve.Levels[i].Label }
func (s curveTelling) level(i int) string { return s.factor + "=" + s.label(i) }

// baseline returns the level that the scenario names as the baseline, or -1.
func (s curveTelling) baseline() int {
	for _, b := range s.w.Sweep.Scenario.Baseline {
		if b.Factor == s.factor {
			return s.curve.Index(b.Level)
		}
	}
	return -1
}

// course describes a numeric factor: the main change, where the curve is flat, and its peak or dip.
func (s curveTelling) course() string {
	main := s.curve.Main()
	from, to := s.both(main)
	is := s.verb("are")
	var text string
	switch {
	case main.Claim == effect.Means && s.brief:
		text = fmt.Sprintf("%s from %s at %s to %s at %s", s.trend(main.Value), from, s.level(main.From), to, s.label(main.To))
	case main.Claim == effect.Means:
		text = fmt.Sprintf("%s from %s to %s as %s goes from %s to %s", s.trend(main.Value), from, to, s.factor, s.label(main.From), s.label(main.To))
		if size := s.size(main.Difference); size != "" && s.byFactor(main.Difference) {
			text += ", by " + size
		} else if size != "" {
			text += ", a change of " + size
		}
	case main.Value == 0 && (main.Error == 0 || main.Rare):
		text = fmt.Sprintf("%s %s at both %s and %s", is, from, s.level(main.From), s.level(main.To))
	default:
		text = fmt.Sprintf("%s %s at %s and %s at %s: %s", is, from, s.level(main.From), to, s.level(main.To), s.unproven(main))
	}
	return strings.Join(append([]string{text}, s.shape()...), "; ")
}

func (s curveTelling) trend(change float64) string {
	if change < 0 {
		return s.verb("fall")
	}
	return s.verb("rise")
}

// shape returns clauses on the levels that the main change leaves out.
func (s curveTelling) shape() []string {
	c, main := s.curve, s.curve.Main()
	last := len(c.Levels) - 1
	it, is := s.pronoun(), s.verb("are")
	var clauses []string
	until, from := c.FlatUntil(), c.FlatFrom()
	switch {
	case until > 0 && c.Same(0, until):
		clauses = append(clauses, fmt.Sprintf("%s %s %s up to %s", it, is, s.mean(0), s.label(until)))
	case until > 0:
		clauses = append(clauses, fmt.Sprintf("%s hardly %s up to %s", it, s.verb("change"), s.label(until)))
	case main.From > 0:
		clauses = append(clauses, fmt.Sprintf("%s %s %s at %s", it, is, s.mean(0), s.label(0)))
	}
	switch {
	case from > 0 && c.Same(from, last) && c.Means[last].Value == 0 && s.w.rulesOutZero(s.metric, c.Points[last]...):
		clauses = append(clauses, fmt.Sprintf("these runs have none from %s to %s, but %s", s.label(from), s.label(last), noSafeTimeout))
	case from > 0 && c.Same(from, last):
		clauses = append(clauses, fmt.Sprintf("%s %s %s from %s on", it, is, s.mean(last), s.label(from)))
	case from > 0:
		clauses = append(clauses, fmt.Sprintf("%s %s off from %s", it, s.verb("level"), s.label(from)))
	case main.To < last && c.Compare(main.To, last).Claim == effect.Means:
		change := c.Means[last].Value - c.Means[main.To].Value
		clauses = append(clauses, fmt.Sprintf("%s then %s to %s at %s", it, s.trend(change), s.mean(last), s.label(last)))
	case main.To < last:
		clauses = append(clauses, fmt.Sprintf("%s %s %s at %s", it, is, s.mean(last), s.label(last)))
	}

	// A level on a plateau is no better than its neighbors, and one that the main change names needs no more words.
	if from < 0 {
		from = last
	}
	isTurn := func(i int) bool { return max(0, until) < i && i < from && i != main.From && i != main.To }
	var turns []string
	if doubt := s.doubt(c.Means); doubt != sinceMissing {
		if peak := c.Highest(); isTurn(peak) && doubt == "" { // a lower bound elsewhere could be the true peak
			turns = append(turns, s.turn("highest", peak)...)
		}
		if dip := c.Lowest(); isTurn(dip) && !c.Means[dip].Above {
			turns = append(turns, s.turn("lowest", dip)...)
		}
	}
	if len(turns) > 0 {
		clauses = append(clauses, "in between, "+strings.Join(turns, ", and "))
	}
	return clauses
}

// turn describes an inner level with the highest or lowest mean, unless it is hardly different from the nearer end.
func (s curveTelling) turn(extreme string, i int) []string {
	c := s.curve
	gap := func(end int) float64 { return math.Abs(c.Means[end].Value - c.Means[i].Value) }
	end := len(c.Levels) - 1
	if gap(0) < gap(end) {
		end = 0
	}
	text := fmt.Sprintf("the %s value is %s, at %s", extreme, s.mean(i), s.level(i))
	switch change := c.Compare(end, i); {
	case change.Claim == effect.Means:
		return []string{text}
	case c.Main().Claim != effect.Nothing && !c.Same(i, end):
		return []string{fmt.Sprintf("%s (perhaps by chance; compared with %s, it is %s)", text, s.level(end), seedOrder(change.Difference))}
	}
	return nil
}

// ranking describes a factor whose levels have no order, by the levels with the lowest and the highest mean.
func (s curveTelling) ranking() string {
	c, main := s.curve, s.curve.Main()
	low, high := c.Lowest(), c.Highest()
	is := s.verb("are")
	if main.From != low || main.To != high { // the extremes are too uncertain to compare
		from, to := s.both(main)
		return fmt.Sprintf("%s between %s with %s and %s with %s; %s %s %s with %s, and %s with %s: %s", is, s.mean(low), s.level(low), s.mean(high), s.level(high),
			s.pronoun(), is, from, s.label(main.From), to, s.label(main.To), s.verdict(main))
	}
	lowest, highest := s.both(main)
	if doubt := s.doubt(c.Means); doubt != "" {
		text := fmt.Sprintf("%s between %s with %s and %s with %s", is, lowest, s.level(low), highest, s.level(high))
		// If a mean is a lower bound, the verdict is only "higher", which the two values already show.
		if main.Claim == effect.Means && s.size(main.Difference) == "" {
			return text
		}
		return text + ": " + s.verdict(main)
	}
	text := fmt.Sprintf("%s lowest (%s) with %s, and highest (%s) with %s", is, lowest, s.tied(low), highest, s.tied(high))
	if main.Claim != effect.Means {
		return text + ": " + s.unproven(main)
	}
	if size := s.size(main.Difference); !s.brief && s.byFactor(main.Difference) {
		text += ", by " + size
	} else if !s.brief {
		text += ", a difference of " + size
	}
	order := c.Ascending()
	for _, pair := range [][2]int{{low, order[1]}, {high, order[len(order)-2]}} {
		if next := c.Planned(pair[0], pair[1]); !c.Same(pair[0], pair[1]) && !next.Significant() && !next.DiffersInShape() {
			text += fmt.Sprintf("; %s (%s) is not significantly different from %s", s.label(pair[1]), s.mean(pair[1]), s.label(pair[0]))
		}
	}
	return text
}

// tied names the levels whose mean is the same as that of a level.
func (s curveTelling) tied(level int) string {
	var labels []string
	for i := range s.curve.Levels {
		if s.curve.Same(level, i) {
			labels = append(labels, s.label(i))
		}
	}
	return s.factor + "=" + strings.Join(prose.Truncated(labels, maxLevels), " or ")
}

// against describes how the metric at each level differs from its value at the level base.
func (s curveTelling) against(base int) string {
	var parts []string
	for i := range s.curve.Levels {
		if i != base {
			change := s.curve.Planned(base, i)
			_, value := s.both(change)
			parts = append(parts, fmt.Sprintf("%s with %s: %s", value, s.level(i), s.verdict(change)))
		}
	}
	parts = slices.Insert(parts, 0, fmt.Sprintf("%s %s with %s", s.verb("are"), s.mean(base), s.level(base)))
	if len(parts) == 2 {
		return strings.Join(parts, ", and ")
	}
	return strings.Join(parts, "; ")
}
