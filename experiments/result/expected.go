package result

import (
	"math"
	"strconv"
	"strings"
)

// meanAndDeviation returns the mean and standard deviation of a sample, with a correction for rounding error.
func meanAndDeviation(xs []float64) (mean, sd float64) {
	n := float64(len(xs))
	for _, x := range xs {
		mean += x
	}
	mean /= n
	squares, rest := 0.0, 0.0
	for _, x := range xs {
		d := x - mean
		squares, rest = squares+d*d, rest+d
	}
	return mean, math.Sqrt((squares - rest*rest/n) / (n - 1))
}

// MeanBeside returns the mean of times as a metric. Its expected value is the mean of model, a sample from the
// theoretical model. Its confidence interval extends 4 standard errors of the difference on each side.
func MeanBeside(times, model []float64) Measure {
	m := PlainMeasure("", "ms", 0, len(times))
	var sd, modelSD float64
	m.Value, sd = meanAndDeviation(times)
	m.Expected, modelSD = meanAndDeviation(model)
	se := math.Hypot(sd/math.Sqrt(float64(len(times))), modelSD/math.Sqrt(float64(len(model))))
	m.Low, m.High = m.Value-4*se, m.Value+4*se
	return m
}

// ShareBeside returns a share as a metric with an expected value. Its confidence interval is 4 standard errors on each
// side, computed from the expected value.
func ShareBeside(part, whole int, expected float64) Measure {
	m := PlainMeasure("", "of elections", Ratio(part, whole), whole)
	n := float64(whole)
	se := math.Max(4*math.Sqrt(expected*(1-expected)/n), 1/n)
	m.Low, m.High, m.Expected = math.Max(0, m.Value-se), math.Min(1, m.Value+se), expected
	return m
}

// OffList returns a suffix for a verdict's detail that names the values that differ from their expected ones. It
// returns "" if there are none.
func OffList(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "; these differ: " + strings.Join(names, "; ")
}

// Decimals formats a number with six significant digits, which hides rounding noise. It returns "" for NaN.
func Decimals(f float64) string {
	if math.IsNaN(f) {
		return ""
	}
	return strconv.FormatFloat(f, 'g', 6, 64)
}

// SampleMean returns the mean of independent samples as a metric, with a confidence interval of 4 standard errors on
// each side.
func SampleMean(name, unit string, xs []float64) Measure {
	m := PlainMeasure(name, unit, 0, len(xs))
	var sd float64
	m.Value, sd = meanAndDeviation(xs)
	se := sd / math.Sqrt(float64(len(xs)))
	m.Low, m.High = m.Value-4*se, m.Value+4*se
	return m
}
