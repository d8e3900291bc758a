package measure

import (
	"slices"
	"sort"
	"time"

	"lightcone/sim"
)

// Span is the half-open period [From, To).
type Span struct{ From, To sim.Time }

// Length returns the duration of the span.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// clip returns the part of s within t, which may be empty.
func (s Span) clip(t Span) Span {
	s = Span{max(s.From, t.From), min(s.To, t.To)}
	s.To = max(s.From, s.To)
	return s
}

// Interval is the observed part of the time from one event until another.
type Interval struct {
	Span
	Begun bool // it began during the warm-up, so it is left-censored
	Open  bool // the awaited event had not come by To, so it is right-censored
}

// Between returns the interval from one time until another, as a run that ended at end observed it. until is sim.Never
// if the awaited event did not come.
func Between(from, until, end sim.Time) Interval {
	return Interval{Span: Span{from, max(from, min(until, end))}, Open: until > end}
}

// Observed returns the length of the interval, which is a lower bound unless both of its ends were observed.
func (i Interval) Observed() Length { return Intervals{i}.Mean() }

// Intervals is a list of intervals. They may overlap if they belong to different nodes or operations.
type Intervals []Interval

// After returns the parts of the intervals that follow a warm-up.
func (list Intervals) After(warmUp sim.Time) Intervals {
	var after Intervals
	for _, i := range list {
		if i.From < warmUp {
			if i.To <= warmUp {
				continue
			}
			i.From = warmUp
			i.Begun = true
		}
		after = append(after, i)
	}
	return after
}

// Union merges the intervals that overlap or touch, so that no time counts twice. The result is in time order.
func (list Intervals) Union() Intervals {
	sorted := slices.Clone(list)
	sort.SliceStable(sorted, func(a, b int) bool { return sorted[a].From < sorted[b].From })
	var merged Intervals
	for _, next := range sorted {
		if len(merged) == 0 || next.From > merged[len(merged)-1].To {
			merged = append(merged, next)
			continue
		}
		last := &merged[len(merged)-1]
		last.Begun = last.Begun || next.Begun
		if next.To > last.To || next.To == last.To && next.Open {
			last.To = next.To
			last.Open = next.Open
		}
	}
	return merged
}

// Starts counts the intervals whose start was observed.
func (list Intervals) Starts() int { return list.count(func(i Interval) bool { return !i.Begun }) }

// Ends counts the intervals whose end was observed.
func (list Intervals) Ends() int { return list.count(func(i Interval) bool { return !i.Open }) }

func (list Intervals) count(matches func(Interval) bool) int {
	n := 0
	for _, i := range list {
		if matches(i) {
			n++
		}
	}
	return n
}

// Complete returns the lengths of the intervals that were observed from start to end. Long intervals are the most likely
// to be missing, so use [Intervals.Mean] for their mean.
func (list Intervals) Complete() []time.Duration {
	var lengths []time.Duration
	for _, i := range list {
		if !i.Begun && !i.Open {
			lengths = append(lengths, i.Length())
		}
	}
	return lengths
}

// Length is a statistic of the lengths of some intervals.
type Length struct {
	Duration time.Duration
	N        int  // the number of intervals
	AtLeast  bool // Duration is a lower bound
}

// Total returns the sum of the lengths. It is a lower bound if an interval is open.
func (list Intervals) Total() Length {
	total := Length{N: len(list), AtLeast: list.Ends() < len(list)}
	for _, i := range list {
		total.Duration += i.Length()
	}
	return total
}

// Longest returns the greatest length. It is a lower bound if any interval is open, since that interval could still
// become the longest.
func (list Intervals) Longest() Length {
	longest := Length{N: len(list), AtLeast: list.Ends() < len(list)}
	for _, i := range list {
		longest.Duration = max(longest.Duration, i.Length())
	}
	return longest
}

// Mean returns the mean length, or 0 if there are no intervals. It is a lower bound if an interval is open or began
// during the warm-up.
func (list Intervals) Mean() Length {
	mean := list.Total()
	mean.Duration /= time.Duration(max(mean.N, 1))
	mean.AtLeast = mean.AtLeast || list.Starts() < len(list)
	return mean
}
