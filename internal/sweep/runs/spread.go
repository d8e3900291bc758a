package runs

import (
	"cmp"
	"math"
	"slices"

	"lightcone/sim/measure"
)

// Spread is the range of the runs' own values at a point.
type Spread struct {
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

const (
	// wideGap is the least gap between two groups, as a share of the value above it. For a share, it is the gap itself.
	wideGap = 0.2
	// gapByChance is the probability with which evenly scattered runs may seem to fall into groups.
	gapByChance = 0.01
	// smallestGroup is the least share of the runs on each side of a gap, so that the tail of a skewed metric is no group.
	smallestGroup = 0.2
)

// Spread returns the range of a metric at a point if its runs fall into distinct groups, as they do if each seed elects its leader
// in another site. One figure then describes none of them. Otherwise Spread returns nil.
func (t *Table) Spread(point, metric int) *Spread {
	kind := t.Kind(metric)
	// Small counts always have gaps, and so have the totals of a few random faults.
	if kind == measure.KindCount || t.Random(point) && kind != measure.KindPercentile {
		return nil
	}
	var rows []*Row
	at := t.At(point)
	for i := range at {
		r := &at[i]
		if r.Above != nil && r.Above[metric] || math.IsInf(r.Values[metric], 0) { // a bound could belong to any group
			return nil
		}
		if !math.IsNaN(r.Values[metric]) {
			rows = append(rows, r)
		}
	}
	if len(rows) < 2 {
		return nil
	}
	slices.SortFunc(rows, func(a, b *Row) int {
		return cmp.Or(cmp.Compare(a.Values[metric], b.Values[metric]), cmp.Compare(a.Seed, b.Seed))
	})
	n := float64(len(rows))
	all := Spread{Low: rows[0].Values[metric], High: rows[len(rows)-1].Values[metric]}
	for i := 1; i < len(rows); i++ {
		below := rows[i-1]
		above := rows[i]
		gap := above.Values[metric] - below.Values[metric]
		scale := max(math.Abs(above.Values[metric]), math.Abs(below.Values[metric]))
		if kind.IsShare() {
			scale = 1
		}
		if gap <= wideGap*scale || float64(min(i, len(rows)-i)) < smallestGroup*n {
			continue
		}
		// This bounds the probability that any of the n-1 gaps between uniform values takes so much of their range.
		chance := (n - 1) * math.Pow(1-gap/(all.High-all.Low), n-2)
		if chance < gapByChance || arePercentilesApart(below, above, metric) {
			return &all
		}
	}
	return nil
}

// arePercentilesApart reports whether the samples of two runs show that the percentile of the first is the lower. That reveals
// groups even if each has only one run.
func arePercentilesApart(below, above *Row, metric int) bool {
	if !below.hasSamples(metric) || !above.hasSamples(metric) {
		return false
	}
	const standardErrors = 4
	var lower, upper measure.Samples
	lower.AddPacked(below.Percentiles[metric].Samples)
	upper.AddPacked(above.Percentiles[metric].Samples)
	p := below.Percentiles[metric].Quantile
	n := float64(min(lower.N, upper.N))
	if n*min(p, 1-p) < minPooledTail {
		return false
	}
	margin := standardErrors * math.Sqrt(p*(1-p)/n)
	return lower.Quantile(min(p+margin, 1)) < upper.Quantile(max(p-margin, 0))
}
