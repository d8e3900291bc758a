package stress

import (
	"math"
	"slices"

	"lightcone/internal/sweep/runs"
	"lightcone/models/reliability"
)

// Estimate is a share of operations with its 95% confidence interval.
type Estimate struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

// widen extends the interval to include another, unless that one is unknown.
func (e *Estimate) widen(low, high float64) {
	if !math.IsNaN(low) && !math.IsNaN(high) {
		e.Low, e.High = min(e.Low, low), max(e.High, high)
	}
}

// sample holds the counts of one case, by seed.
type sample []counts

func (s sample) total() (c counts) {
	for _, run := range s {
		c.add(run)
	}
	return c
}

func share(part, whole float64) float64 {
	if whole == 0 {
		return 0
	}
	return min(part/whole, 1)
}

// shares returns each run's share of bad operations.
func (s sample) shares() (shares []float64) {
	for _, run := range s {
		shares = append(shares, share(run.bad(), run.All))
	}
	return shares
}

// independent returns the counts that can serve as independent observations. Identical runs count once.
func (s sample) independent() counts {
	if !slices.ContainsFunc(s, func(run counts) bool { return run != s[0] }) {
		return s[0]
	}
	return s.total()
}

// bad estimates the share of bad operations. The interval comes from the variation between seeds, because the
// operations of one run are correlated. It is never narrower than the binomial interval, so runs that happen to agree
// do not give certainty.
func (s sample) bad() Estimate {
	sums, total := reliability.Sums{Share: true}, s.total()
	if total.All == 0 {
		return Estimate{High: 1}
	}
	for _, run := range s {
		sums.Part, sums.Whole = append(sums.Part, min(run.bad(), run.All)), append(sums.Whole, run.All)
	}
	value := share(total.bad(), total.All)
	e, between := Estimate{value, value, value}, sums.Estimate(runs.Confidence)
	if math.IsNaN(between.Low) { // nearly all bad operations, or nearly all good ones, are in one run
		between = reliability.Student(s.shares(), runs.Confidence)
	}
	e.widen(max(between.Low, 0), min(between.High, 1))
	n := s.independent()
	binomial := runs.Share(int(math.Round(value*math.Ceil(n.All))), int(math.Ceil(n.All)), runs.Confidence)
	e.widen(binomial.Low, binomial.High)
	return e
}

// minus estimates how much larger the share of bad operations is than in another case, pairing the runs by seed. The
// interval allows for a difference that is too rare to have been observed.
func (s sample) minus(other sample) Estimate {
	a, b := s.total(), other.total()
	value := share(a.bad(), a.All) - share(b.bad(), b.All)
	paired := reliability.Paired(s.shares(), other.shares(), runs.Confidence)
	unseen := runs.Share(0, max(1, int(min(s.independent().All, other.independent().All))), runs.Confidence).High
	e := Estimate{value, value - unseen, value + unseen}
	e.widen(value-(paired.Value-paired.Low), value+(paired.High-paired.Value))
	return Estimate{value, max(e.Low, -1), min(e.High, 1)}
}

// The differences in the share of bad operations that matter.
const (
	negligible = 0.001 // a smaller one is not reported, even if it is certain
	noticeable = 0.01  // from here on, users suffer
)

// positive reports whether a difference is neither noise nor negligible.
func (e Estimate) positive() bool { return e.Low > 0 && e.Value >= negligible }

// increase returns the mean by which paired values exceed others, or 0 if that could be chance or is below least.
func increase(values, others []float64, least float64) float64 {
	if d := reliability.Paired(values, others, runs.Confidence); d.Low > 0 && d.Value >= least {
		return math.Round(d.Value)
	}
	return 0
}
