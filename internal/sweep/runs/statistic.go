package runs

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/mismatch"
	"lightcone/models/dist"
	"lightcone/models/reliability"
)

// Confidence is the confidence level of reported intervals.
const Confidence = 0.95

// FourErrors is the confidence level of an interval of ±4 standard errors, which is used to test agreement with an
// expected value.
const FourErrors = 0.99993665751633376

// usual is the two-sided 95% quantile of the standard normal distribution.
const usual = 1.959963984540054

// Statistic is a summary statistic of a sample.
type Statistic struct {
	kind     string  // mean, quantile, share, sd, min, max
	quantile float64 // used if kind is quantile
}

// The named statistics.
var (
	Mean    = Statistic{kind: "mean"}
	Median  = Statistic{"quantile", 0.5}
	Nonzero = Statistic{kind: "share"} // the proportion of runs with a nonzero value
	SD      = Statistic{kind: "sd"}    // standard deviation
	Min     = Statistic{kind: "min"}
	Max     = Statistic{kind: "max"}
)

// Quantile returns the p-quantile as a statistic, for p between 0 and 1.
func Quantile(p float64) Statistic {
	if !(p > 0 && p < 1) {
		panic(fmt.Sprintf("table: Quantile: p is %v, want between 0 and 1", p))
	}
	return Statistic{"quantile", p}
}

// ParseStatistic parses the form that String returns: mean, median, p99, p99.9, share, sd, min or max.
func ParseStatistic(s string) (Statistic, error) {
	for _, known := range []Statistic{Mean, Median, Nonzero, SD, Min, Max} {
		if s == known.String() {
			return known, nil
		}
	}
	if digits, ok := strings.CutPrefix(s, "p"); ok {
		percent, ok := parseFloat(digits)
		if ok && percent > 0 && percent < 100 {
			return Quantile(percent / 100), nil
		}
		return Statistic{}, fmt.Errorf("table: %w", mismatch.Got("statistic is %q", s).Want("a percentile between p0 and p100 such as p99"))
	}
	want := "mean, median, a percentile such as p99, share, sd, min or max"
	if near := dist.Nearest(s, []string{"mean", "median", "share", "sd", "min", "max"}); near != "" {
		want += "; nearest is " + near
	}
	return Statistic{}, fmt.Errorf("table: %w", mismatch.Got("statistic is %q", s).Want("%s", want))
}

func (s Statistic) String() string {
	switch {
	case s == Median:
		return "median"
	case s.kind == "quantile":
		return "p" + strconv.FormatFloat(100*s.quantile, 'g', 12, 64)
	}
	return s.kind
}

// Of returns the statistic of a sample with its confidence interval. It ignores missing values (NaN), and N counts the
// rest.
//
// A mean has a standard error and Student's interval, extended if the sample is skewed. If all values are equal, the
// interval is that single value and Method says so; Table.Estimate decides whether other runs could differ. A quantile
// has an interval from order statistics, with an infinite end if the sample is too small. A proportion has the
// Clopper-Pearson interval. These last two are conservative. Other statistics, and samples of size one, have no
// interval.
func (s Statistic) Of(values []float64, level float64) Estimate {
	xs := present(values)
	e := Estimate{Value: math.NaN(), Low: math.NaN(), High: math.NaN(), Level: level, Error: math.NaN(), N: len(xs), Method: "none"}
	if len(xs) == 0 {
		return e
	}
	switch s.kind {
	case "mean":
		return mean(xs, level)
	case "quantile":
		return quantile(xs, s.quantile, level)
	case "share":
		return nonzero(xs, level)
	case "sd":
		e.Value = deviation(xs)
	case "min":
		e.Value = slices.Min(xs)
	case "max":
		e.Value = slices.Max(xs)
	default:
		panic("table: Of: the statistic is the zero Statistic, want one of ParseStatistic")
	}
	return e
}

// mean returns the mean of xs. If a value is infinite, so is the mean, and it has no interval.
func mean(xs []float64, level float64) Estimate {
	infinite, sum := false, 0.0
	for _, x := range xs {
		infinite = infinite || math.IsInf(x, 0)
		sum += x
	}
	if infinite {
		return Estimate{Value: sum, Low: math.NaN(), High: math.NaN(), Level: level, Error: math.NaN(), N: len(xs), Method: "none: not all are finite"}
	}
	var t reliability.Tally
	for _, x := range xs {
		t.Add(x)
	}
	e := estimate(reliability.SkewedMean(xs, level))
	e.Error = t.StandardError()
	if len(xs) > 1 && slices.Min(xs) == slices.Max(xs) {
		e.Value, e.Low, e.High, e.Error, e.Method = xs[0], xs[0], xs[0], 0, "all the same"
	}
	return e
}

// deviation returns the standard deviation, or NaN if xs has fewer than two values or an infinite one.
func deviation(xs []float64) float64 {
	var t reliability.Tally
	for _, x := range xs {
		t.Add(x)
	}
	return math.Sqrt(t.Variance())
}

// quantile estimates a quantile. A sample of size one gets no interval, since order statistics would give the whole
// real line.
func quantile(xs []float64, p, level float64) Estimate {
	e := estimate(reliability.OrderStatistics(xs, p, level))
	e.Method += ", conservative"
	if len(xs) < 2 {
		e.Low, e.High = math.NaN(), math.NaN()
	}
	return e
}

func nonzero(xs []float64, level float64) Estimate {
	k := 0
	for _, x := range xs {
		if x != 0 {
			k++
		}
	}
	e := Share(k, len(xs), level)
	if len(xs) < 2 {
		e.Low, e.High = math.NaN(), math.NaN()
	}
	return e
}

// Share returns the proportion k/n with the exact Clopper-Pearson interval, and its standard error unless the
// proportion is 0 or 1. Wilson's interval is shorter, but misses a proportion near 0 or 1 in one sweep out of six.
func Share(k, n int, level float64) Estimate {
	e := estimate(reliability.ClopperPearson(k, n, level))
	e.Method += ", conservative"
	if n == 0 {
		e.Low, e.High = math.NaN(), math.NaN()
	}
	if k > 0 && k < n {
		e.Error = math.Sqrt(e.Value * (1 - e.Value) / float64(n))
	}
	return e
}

// estimate converts a reliability.Estimate.
func estimate(e reliability.Estimate) Estimate {
	return Estimate{Value: e.Value, Low: e.Low, High: e.High, Level: e.Level, Error: math.NaN(), N: e.N, Method: e.Method}
}

// Known reports whether the estimate has an interval.
func (e Estimate) Known() bool { return !math.IsNaN(e.Low) && !math.IsNaN(e.High) }

// present returns the values of xs that are not NaN.
func present(xs []float64) []float64 {
	return slices.DeleteFunc(slices.Clone(xs), math.IsNaN)
}

// parseFloat parses a decimal number, or an infinity as written by formatFloat.
func parseFloat(s string) (float64, bool) {
	switch s {
	case "inf":
		return math.Inf(1), true
	case "-inf":
		return math.Inf(-1), true
	}
	if s == "" || strings.Trim(s, "0123456789+-.eE") != "" {
		return 0, false
	}
	x, err := strconv.ParseFloat(s, 64)
	return x, err == nil
}
