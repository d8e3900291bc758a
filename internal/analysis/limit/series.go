package limit

import (
	"math"
	"slices"

	"lightcone/internal/analysis/goal"
)

// Step asks for a verdict on a value.
type Step struct {
	Value float64
	Seeds int // 0 if the verdicts are exact
}

// Look is the verdict that a step has got.
type Look struct {
	Step
	Point goal.Point
}

// verdict is the result of all goals at a value.
type verdict int

const (
	untried verdict = iota
	met
	missed
	undecided
	blocked // undecided for a reason that more seeds do not remove
)

func (l Look) verdict() verdict {
	needsSeeds := func(f goal.Finding) bool { return f.Judgment == goal.Undecided && !f.IsFinal }
	switch judgment := l.Point.Judgment(); {
	case judgment == goal.Met:
		return met
	case judgment == goal.Missed:
		return missed
	case l.Seeds > 0 && slices.ContainsFunc(l.Point.Findings, needsSeeds):
		return undecided
	}
	return blocked
}

// isProof reports whether no further look could overturn this one: it is exact, or a single run has missed a goal.
func (l Look) isProof() bool {
	provesMiss := func(f goal.Finding) bool { return f.Judgment == goal.Missed && f.IsFinal }
	return l.Seeds == 0 || l.Point.Violation != "" || slices.ContainsFunc(l.Point.Findings, provesMiss)
}

func (l Look) misses(goalIndex int) bool {
	return l.Point.Violation != "" || l.Point.Findings[goalIndex].Judgment == goal.Missed
}

// sharesMissWith reports whether two looks miss a common goal.
func (l Look) sharesMissWith(other Look) bool {
	for i := range l.Point.Findings {
		if l.misses(i) && other.misses(i) {
			return true
		}
	}
	return false
}

// Series is one search: that of a range, with every other setting held at one value.
type Series struct {
	Range
	Label string // names the other settings; "" if there are none

	rules   rules
	values  []float64          // those that were tried, in ascending order
	history map[float64][]Look // by value, the earliest first
	looks   int
}

// NewSeries returns a search whose scan uses so many seeds for each value. With 0 seeds, each verdict is taken to be exact.
func NewSeries(r Range, seeds int) *Series {
	return &Series{Range: r, rules: rulesFor(seeds), history: map[float64][]Look{}}
}

// Add records the verdict on a step.
func (s *Series) Add(l Look) {
	if i, isThere := slices.BinarySearch(s.values, l.Value); !isThere {
		s.values = slices.Insert(s.values, i, l.Value)
	}
	s.history[l.Value] = append(s.history[l.Value], l)
	s.looks++
}

// Values returns the values that were tried, in ascending order.
func (s *Series) Values() []float64 { return slices.Clone(s.values) }

// last returns the look that counts for a value that was tried.
func (s *Series) last(v float64) Look {
	looks := s.history[v]
	if i := slices.IndexFunc(looks, Look.isProof); i >= 0 {
		return looks[i]
	}
	return looks[len(looks)-1]
}

func (s *Series) verdict(v float64) verdict {
	if s.history[v] == nil {
		return untried
	}
	return s.last(v).verdict()
}

// firstSeeds returns the seeds with which the more costly of two values was first tried, so that a second look does not count.
func (s *Series) firstSeeds(a, b float64) (seeds int) {
	for _, v := range []float64{a, b} {
		if looks := s.history[v]; looks != nil {
			seeds = max(seeds, looks[0].Seeds)
		}
	}
	return seeds
}

// isConfirmed reports whether the verdict on a value is proved, or its last two looks agree on it.
func (s *Series) isConfirmed(v float64) bool {
	last := s.last(v)
	looks := s.history[v]
	if last.isProof() || len(looks) < 2 {
		return last.isProof()
	}
	before := looks[len(looks)-2]
	return before.verdict() == last.verdict() && (last.verdict() == met || before.sharesMissWith(last))
}

// gap is the stretch between two neighbors among the values that need no more seeds. An end is infinite if there is no such value.
type gap struct {
	low, high float64
	undecided []float64 // the values that were tried between the ends
}

func (g gap) isBounded() bool { return !math.IsInf(g.high-g.low, 0) }

func (s *Series) gaps() (gaps []gap) {
	g := gap{low: math.Inf(-1)}
	for _, v := range s.values {
		if s.verdict(v) == undecided {
			g.undecided = append(g.undecided, v)
			continue
		}
		g.high = v
		gaps = append(gaps, g)
		g = gap{low: v}
	}
	g.high = math.Inf(1)
	return append(gaps, g)
}

// isEdge reports whether the ends of a gap have different verdicts.
func (s *Series) isEdge(g gap) bool { return g.isBounded() && s.verdict(g.low) != s.verdict(g.high) }

// isConflict reports whether the ends of a gap miss different goals, so that good values may lie between them.
func (s *Series) isConflict(g gap) bool {
	bothMiss := s.verdict(g.low) == missed && s.verdict(g.high) == missed
	return bothMiss && !s.last(g.low).sharesMissWith(s.last(g.high))
}

// doubts returns the values between a and b that are not decided, although they had as many seeds as a and b.
func (s *Series) doubts(a, b float64) (values []float64) {
	seeds := s.firstSeeds(a, b)
	for _, v := range s.values {
		if a < v && v < b && (s.last(v).Seeds >= seeds || s.verdict(v) == blocked) {
			values = append(values, v)
		}
	}
	return values
}

// closest returns the value that is nearest to meeting the goals.
func (s *Series) closest() float64 {
	closest := s.values[0]
	for _, v := range s.values {
		if s.last(v).Point.Distance() < s.last(closest).Point.Distance() {
			closest = v
		}
	}
	return closest
}

// Window is a stretch of values that meet the goals, in the unit of the range.
type Window struct {
	From float64 `json:"from"`
	To   float64 `json:"to"`
	// These are the nearest values that miss the goals, or nil if the next decided value is none.
	MissedBelow *float64 `json:"missed_below"`
	MissedAbove *float64 `json:"missed_above"`
}

func (s *Series) windows() (windows []Window) {
	judged := slices.DeleteFunc(s.Values(), func(v float64) bool { return s.verdict(v) != met && s.verdict(v) != missed })
	missAt := func(i int) *float64 {
		if i < 0 || i == len(judged) || s.verdict(judged[i]) != missed {
			return nil
		}
		return &judged[i]
	}
	for i, v := range judged {
		if s.verdict(v) != met {
			continue
		}
		continuesWindow := i > 0 && s.verdict(judged[i-1]) == met && s.doubts(judged[i-1], v) == nil
		if !continuesWindow {
			windows = append(windows, Window{From: v, MissedBelow: missAt(i - 1)})
		}
		w := &windows[len(windows)-1]
		w.To = v
		w.MissedAbove = missAt(i + 1)
	}
	return windows
}

// named returns the values that the answer names, in ascending order.
func (s *Series) named() (values []float64) {
	for _, w := range s.windows() {
		for _, v := range []*float64{w.MissedBelow, &w.From, &w.To, w.MissedAbove} {
			if v != nil {
				values = append(values, *v)
			}
		}
	}
	for _, g := range s.gaps() {
		if s.isConflict(g) {
			values = append(values, g.low, g.high)
		}
	}
	if closest := s.closest(); values == nil && s.verdict(closest) == missed {
		return []float64{closest}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// claimed returns the values that need a second look: those that are named, and the whole numbers that "from 5 to 9" includes.
func (s *Series) claimed() []float64 {
	named := s.named()
	return slices.DeleteFunc(s.Values(), func(v float64) bool {
		isCounted := s.IsWhole && s.verdict(v) == met
		return !isCounted && !slices.Contains(named, v)
	})
}

// settled returns a copy of a finished series, in which a claim that no second look has confirmed is undecided. There are such
// claims only if the search has used up its looks.
func (s *Series) settled() *Series {
	settled := NewSeries(s.Range, s.rules.seeds)
	settled.Label = s.Label
	for _, v := range s.values {
		for _, l := range s.history[v] {
			settled.Add(l)
		}
	}
	for {
		claimed := settled.claimed()
		i := slices.IndexFunc(claimed, func(v float64) bool { return !settled.isConfirmed(v) })
		if i < 0 {
			return settled
		}
		l := settled.last(claimed[i])
		l.Point.Findings = slices.Clone(l.Point.Findings)
		for k := range l.Point.Findings {
			f := &l.Point.Findings[k]
			f.Judgment = goal.Undecided
			f.Why = "the search ended before fresh seeds had confirmed the result"
			f.IsFinal = true
		}
		settled.Add(l)
	}
}
