package reliability

import (
	"math"
	"slices"
)

// Curve is a Kaplan-Meier (1958) survival estimate: a step function that drops at each failure time.
type Curve struct {
	Times    []float64 // ascending
	Survival []float64 // survival probability from each time on
	variance []float64 // variance of log Survival, by Greenwood's formula (1926)
	atRisk   []int
	last     float64 // the last observed time; nothing is known beyond it
}

// KaplanMeier estimates the survival function from a sample. An item censored at the time of a failure counts as still
// at risk.
func KaplanMeier(s Sample) (Curve, error) {
	if err := s.Validate(); err != nil {
		return Curve{}, err
	}
	failed, censored := slices.Sorted(slices.Values(s.Failed)), slices.Sorted(slices.Values(s.Censored))
	c := Curve{last: failed[len(failed)-1]}
	if len(censored) > 0 {
		c.last = max(c.last, censored[len(censored)-1])
	}
	n, survival, variance := len(failed)+len(censored), 1., 0.
	for len(failed) > 0 {
		t := failed[0]
		d := 0
		for ; len(failed) > 0 && failed[0] == t; failed = failed[1:] {
			d++
		}
		for ; len(censored) > 0 && censored[0] < t; censored = censored[1:] {
			n--
		}
		survival = float64(survival * float64(n-d) / float64(n))
		variance += float64(d) / (float64(n) * float64(n-d))
		c.Times, c.Survival = append(c.Times, t), append(c.Survival, survival)
		c.variance, c.atRisk = append(c.variance, variance), append(c.atRisk, n)
		n -= d
	}
	return c, nil
}

// Quantile returns the time by which a fraction p has failed, or NaN if fewer failed during observation.
func (c Curve) Quantile(p float64) float64 {
	for i, s := range c.Survival {
		if 1-s >= p-1e-12 {
			return c.Times[i]
		}
	}
	return math.NaN()
}

// at returns the index of the step at time t, or -1 before the first.
func (c Curve) at(t float64) int {
	i, found := slices.BinarySearch(c.Times, t)
	if found {
		return i
	}
	return i - 1
}

// At returns the survival probability at time t. Its confidence interval is computed on the log(-log) scale, and so
// stays between 0 and 1 (Kalbfleisch and Prentice 1980). There is no interval if the estimate is 0 or 1, or if t is
// beyond the last observation.
func (c Curve) At(t, level float64) Estimate {
	checkLevel("Curve.At", level)
	const method = "Kaplan-Meier, log-log"
	i := c.at(t)
	switch {
	case t > c.last:
		return none(math.NaN(), level, 0, method)
	case i < 0:
		return none(1, level, 0, method)
	case c.Survival[i] == 0:
		return none(0, level, c.atRisk[i], method)
	}
	s := c.Survival[i]
	half := normalQuantile(level) * math.Sqrt(c.variance[i]) / -log(s)
	return Estimate{Value: s, Low: pow(s, exp(half)), High: pow(s, exp(-half)), Level: level, N: c.atRisk[i], Method: method}
}

// Greenwood is like At but uses the plain interval from Greenwood's standard error, clamped to [0, 1]. Its coverage is
// lower than At's when few items survive.
func (c Curve) Greenwood(t, level float64) Estimate {
	e := c.At(t, level)
	if math.IsNaN(e.Low) {
		e.Method = "Kaplan-Meier, Greenwood"
		return e
	}
	half := float64(normalQuantile(level) * e.Value * math.Sqrt(c.variance[c.at(t)]))
	return Estimate{Value: e.Value, Low: max(e.Value-half, 0), High: min(e.Value+half, 1), Level: level, N: e.N, Method: "Kaplan-Meier, Greenwood"}
}
