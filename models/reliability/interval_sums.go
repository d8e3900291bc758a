package reliability

import (
	"fmt"
	"math"
	"slices"
)

// Sums holds the numerators and denominators that independent runs contribute to a ratio, such as uptime and failures,
// or messages and entries. The estimate is the ratio of the sums. The mean of the per-run ratios would be biased for
// any number of runs: if failures are rare, the mean time to failure of the runs that had one is not that of the
// system.
type Sums struct {
	Part, Whole []float64 // one per run; a run without events still contributes its time
	Share       bool      // Part is a portion of Whole, so the ratio is between 0 and 1
	Nines       bool      // Part is downtime and Whole is total time; the value is the number of nines, not the ratio
}

// Value returns the ratio, or NaN if the denominator is 0. With Nines, it is also NaN if there was no downtime.
func (s Sums) Value() float64 {
	part, whole := s.total()
	switch {
	case whole == 0 || s.Nines && part == 0:
		return math.NaN()
	case s.Nines:
		return nines(part / whole)
	}
	return part / whole
}

func (s Sums) total() (part, whole float64) {
	if len(s.Part) != len(s.Whole) {
		panic(fmt.Sprintf("reliability: Sums has %d parts and %d wholes, want pairs", len(s.Part), len(s.Whole)))
	}
	for i := range s.Part {
		part += s.Part[i]
		whole += s.Whole[i]
	}
	return part, whole
}

// constant reports whether all runs have the same ratio, up to rounding.
func (s Sums) constant() bool {
	part, whole := s.total()
	ratio := part / whole
	for i := range s.Part {
		if math.Abs(s.Part[i]-float64(ratio*s.Whole[i])) > 1e-12*math.Abs(s.Part[i]) {
			return false
		}
	}
	return true
}

// Pseudo returns the jackknife pseudo-value of each run. These are nearly independent, and their mean estimates the
// ratio (Tukey, Annals of Mathematical Statistics 29, 1958; Miller, Biometrika 61(1), 1974). It returns nil if leaving
// out some run makes the ratio undefined.
func (s Sums) Pseudo() []float64 {
	if s.Nines {
		return s.pseudo(nines)
	}
	return s.pseudo(func(ratio float64) float64 { return ratio })
}

func (s Sums) pseudo(scale func(float64) float64) []float64 {
	part, whole := s.total()
	n := float64(len(s.Part))
	all := scale(part / whole)
	values := make([]float64, len(s.Part))
	for i := range values {
		rest := whole - s.Whole[i]
		if rest <= 1e-12*math.Abs(whole) {
			return nil
		}
		values[i] = float64(n*all) - float64((n-1)*scale((part-s.Part[i])/rest))
		if math.IsNaN(values[i]) || math.IsInf(values[i], 0) {
			return nil
		}
	}
	return values
}

const (
	sumsMethod = "ratio of sums, jackknife"
	fewEvents  = "none: the ratio of sums rests on fewer than two runs"
	saysLittle = "none: the runs differ by too much to tell"
)

// maxFactor limits the width of a reported confidence interval: neither bound may differ from the ratio (for a
// fraction, from its odds) by more than this factor. A wider interval is useless, and relies on distributional
// assumptions that so few runs cannot support.
const maxFactor = 1000

// Estimate returns the ratio with a jackknife confidence interval based on Student's t. It uses the log-odds scale for
// a fraction and the log scale for any other positive ratio. Coverage at level 0.95 is 0.94 to 0.98 if at least ten
// runs have an event. There is no interval if one run has all the events, or if a bound would differ from the ratio by
// more than a factor of 1000.
func (s Sums) Estimate(level float64) Estimate {
	if s.Nines {
		return s.unavailability().Estimate(level).seen()
	}
	e := s.interval(level, Student)
	if s.far(e) {
		return none(e.Value, level, e.N, saysLittle)
	}
	return e
}

// unavailability returns the same sums, interpreted as a fraction of time down instead of as a number of nines.
func (s Sums) unavailability() Sums { return Sums{Part: s.Part, Whole: s.Whole, Share: true} }

// seen converts an unavailability to nines. The result is NaN if no downtime was observed.
func (e Estimate) seen() Estimate {
	if e.Value == 0 {
		return none(math.NaN(), e.Level, e.N, "none: no time down was seen")
	}
	return e.Nines()
}

// far reports whether a bound of e differs from its value by more than maxFactor. For a fraction, it compares odds.
func (s Sums) far(e Estimate) bool {
	odds := func(x float64) float64 { return x }
	if s.Share {
		odds = func(p float64) float64 { return p / (1 - p) }
	}
	return e.Value > 0 && e.Low >= 0 && e.Low < e.High && odds(e.Low) < odds(e.Value)/maxFactor
}

// Cautious returns the ratio with a conservative interval for levels near 1, like [CautiousMean].
func (s Sums) Cautious(level float64) Estimate {
	if s.Nines {
		return s.unavailability().Cautious(level).seen()
	}
	return s.interval(level, CautiousMean)
}

func (s Sums) interval(level float64, mean func([]float64, float64) Estimate) Estimate {
	checkLevel("Sums", level)
	value, n := s.Value(), len(s.Part)
	if n < 2 || math.IsNaN(value) {
		return none(value, level, n, fewEvents)
	}
	if s.constant() {
		return about(value, 0, level, n, "all the same")
	}
	scale, back := s.scale(value)
	values := s.pseudo(scale)
	if values == nil {
		return none(value, level, n, fewEvents)
	}
	e, middle := mean(values, level), scale(value)
	return Estimate{Value: value, Low: back(middle + e.Low - e.Value), High: back(middle + e.High - e.Value), Level: level, N: n, Method: sumsMethod}
}

// scale returns the transformation that makes the ratio nearly normal, and its inverse.
func (s Sums) scale(value float64) (scale, back func(float64) float64) {
	negative := func(x float64) bool { return x < 0 }
	switch {
	case s.Share:
		return func(p float64) float64 { return log(p / (1 - p)) }, func(x float64) float64 { return 1 / (1 + exp(-x)) }
	case value > 0 && !slices.ContainsFunc(s.Part, negative) && !slices.ContainsFunc(s.Whole, negative):
		return log, exp
	}
	same := func(x float64) float64 { return x }
	return same, same
}

// StandardError returns the standard error of the ratio, or NaN if it has none.
func (s Sums) StandardError() float64 {
	if len(s.Part) < 2 || math.IsNaN(s.Value()) {
		return math.NaN()
	}
	if s.constant() {
		return 0
	}
	var t Tally
	for _, x := range s.Pseudo() {
		t.Add(x)
	}
	return t.StandardError()
}
