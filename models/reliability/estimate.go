package reliability

import (
	"fmt"
	"math"

	"gonum.org/v1/gonum/mathext"
)

// Estimate is a value with a confidence interval, which contains the true value in a fraction Level of repeated
// experiments.
type Estimate struct {
	Value     float64
	Low, High float64 // NaN if there is no interval
	Level     float64 // confidence level, such as 0.95
	N         int     // number of independent observations: trials, runs, cycles or batches
	Method    string  // how the interval was computed, such as "Wilson"
}

// Covers reports whether x lies in the interval.
func (e Estimate) Covers(x float64) bool { return e.Low <= x && x <= e.High }

// Complement returns the estimate of 1 minus the value, such as an availability from an unavailability. The subtraction
// loses precision for very small values.
func (e Estimate) Complement() Estimate {
	e.Value, e.Low, e.High = 1-e.Value, 1-e.High, 1-e.Low
	return e
}

// Nines converts an estimated unavailability U to the number of nines, -log10(U), with its interval. 0.001 gives 3, and
// 0 gives +Inf.
func (e Estimate) Nines() Estimate {
	e.Value, e.Low, e.High = nines(e.Value), nines(e.High), nines(e.Low)
	return e
}

func nines(u float64) float64 { return math.Max(0, -log(u)/math.Ln10) }

// RelativeHalfWidth returns half the width of the interval divided by |Value|, or NaN if there is no interval.
func (e Estimate) RelativeHalfWidth() float64 { return (e.High - e.Low) / 2 / math.Abs(e.Value) }

// scaled multiplies the value and its interval by f > 0.
func (e Estimate) scaled(f float64) Estimate {
	e.Value, e.Low, e.High = float64(e.Value*f), float64(e.Low*f), float64(e.High*f)
	return e
}

// none returns an estimate without an interval.
func none(value, level float64, n int, method string) Estimate {
	return Estimate{Value: value, Low: math.NaN(), High: math.NaN(), Level: level, N: n, Method: method}
}

// about returns the estimate value ± half.
func about(value, half, level float64, n int, method string) Estimate {
	return Estimate{Value: value, Low: value - half, High: value + half, Level: level, N: n, Method: method}
}

// aboutLog returns the interval log(value) ± half, transformed back. value must be positive.
func aboutLog(value, half, level float64, n int, method string) Estimate {
	return Estimate{Value: value, Low: float64(value * exp(-half)), High: float64(value * exp(half)), Level: level, N: n, Method: method}
}

// aboutLogit returns the interval log(odds) ± half, transformed to the probability odds/(1+odds).
func aboutLogit(odds, half, level float64, n int, method string) Estimate {
	p := func(odds float64) float64 { return 1 / (1 + 1/odds) }
	return Estimate{Value: p(odds), Low: p(float64(odds * exp(-half))), High: p(float64(odds * exp(half))), Level: level, N: n, Method: method}
}

func checkLevel(where string, level float64) {
	if !(level > 0 && level < 1) {
		panic(fmt.Sprintf("reliability: %s: level is %v, want between 0 and 1", where, level))
	}
}

func checkCount(where string, k, n int) {
	if n < 0 || k < 0 || k > n {
		panic(fmt.Sprintf("reliability: %s: k is %d of n = %d, want 0 to n", where, k, n))
	}
}

// normalQuantile returns z such that a standard normal variable is within ±z with probability level.
func normalQuantile(level float64) float64 { return mathext.NormalQuantile((1 + level) / 2) }

// studentReach is like normalQuantile, but for Student's t distribution. The degrees of freedom need not be an integer.
func studentReach(level, degrees float64) float64 {
	t := mathext.InvRegIncBeta(degrees/2, 0.5, float64(2*(1-(1+level)/2)))
	return math.Sqrt(float64(degrees*(1-t)) / t)
}

const (
	usualLevel       = 0.95
	minSeriesDegrees = 20 // from here on, studentQuantile uses a series
)

// usualQuantiles has studentReach at the usual level, by degrees of freedom. Each takes an iterative search, and every run
// needs several.
var usualQuantiles = func() (quantiles [minSeriesDegrees]float64) {
	for degrees := 1; degrees < len(quantiles); degrees++ {
		quantiles[degrees] = studentReach(usualLevel, float64(degrees))
	}
	return quantiles
}()

// studentQuantile is like normalQuantile for Student's t distribution. From 20 degrees of freedom on, it uses a series
// expansion (Abramowitz, Stegun, Handbook of Mathematical Functions, 26.7.5) with a relative error below 2e-6 for
// levels up to 0.99.
func studentQuantile(level float64, degrees int) float64 {
	if level == usualLevel && 0 < degrees && degrees < minSeriesDegrees {
		return usualQuantiles[degrees]
	}
	if degrees < minSeriesDegrees {
		return studentReach(level, float64(degrees))
	}
	z, n := normalQuantile(level), float64(degrees)
	z2 := float64(z * z)
	horner := func(c ...float64) float64 {
		sum := 0.0
		for _, x := range c {
			sum = float64(sum*z2) + x
		}
		return float64(sum * z)
	}
	return z + (horner(1, 1)/4+(horner(5, 16, 3)/96+(horner(3, 19, 17, -15)/384+horner(79, 776, 1482, -1920, -945)/92160/n)/n)/n)/n
}
