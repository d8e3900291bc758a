package reliability

import (
	"fmt"
	"math"
)

// Weights accumulates importance-sampling weights, given as logarithms. A weight is the likelihood of an outcome under
// the true distributions divided by its likelihood under the biased ones. The expected weight is 1 for any biasing. The
// zero Weights is empty.
type Weights struct {
	n, positive  int
	shift        float64 // the largest log weight; sum and squares are scaled by e^shift
	sum, squares float64
}

// Add adds one weight. A logWeight of -Inf is a weight of 0.
func (w *Weights) Add(logWeight float64) {
	if math.IsNaN(logWeight) || math.IsInf(logWeight, 1) {
		panic(fmt.Sprintf("reliability: Weights.Add: logarithm is %v, want a number", logWeight))
	}
	w.n++
	if math.IsInf(logWeight, -1) {
		return
	}
	w.positive++
	if w.positive == 1 {
		w.shift = logWeight
	}
	if logWeight > w.shift {
		w.rescale(logWeight)
	}
	x := exp(logWeight - w.shift)
	w.sum += x
	w.squares += float64(x * x)
}

func (w *Weights) rescale(shift float64) {
	f := exp(w.shift - shift)
	w.sum = float64(w.sum * f)
	w.squares = float64(w.squares * float64(f*f))
	w.shift = shift
}

// Merge adds all the weights in o.
func (w *Weights) Merge(o *Weights) {
	w.n += o.n
	if o.positive == 0 {
		return
	}
	other := *o
	switch {
	case w.positive == 0:
		w.shift = o.shift
	case o.shift > w.shift:
		w.rescale(o.shift)
	default:
		other.rescale(w.shift)
	}
	w.positive += o.positive
	w.sum += other.sum
	w.squares += other.squares
}

// N returns the number of weights.
func (w *Weights) N() int { return w.n }

// Sum returns the sum of the weights.
func (w *Weights) Sum() float64 { return float64(w.sum * exp(w.shift)) }

// Mean returns the mean weight and its standard error, or NaN for fewer than two weights.
func (w *Weights) Mean() (mean, standardError float64) {
	if w.n < 2 {
		return math.NaN(), math.NaN()
	}
	n := float64(w.n)
	variance := max(0, w.squares-float64(w.sum*w.sum)/n) / (n - 1)
	unit := exp(w.shift)
	return float64(w.sum / n * unit), float64(math.Sqrt(variance/n) * unit)
}

// ESS returns the effective sample size, sum^2 / sum of squares (Kong, Liu, Wong, JASA 89, 1994). That is the number of
// equally weighted samples with the same variance. It is 0 if there are no positive weights.
func (w *Weights) ESS() float64 {
	if w.positive == 0 {
		return 0
	}
	return float64(w.sum*w.sum) / w.squares
}

// Largest returns the largest weight as a fraction of the sum, or 0 if there are no positive weights.
func (w *Weights) Largest() float64 {
	if w.positive == 0 {
		return 0
	}
	return 1 / w.sum
}

// Conditions that Weighted requires before it gives an interval.
const (
	minESS       = 50  // minimum effective number of nonzero weighted observations
	largestShare = 0.1 // maximum fraction of the sum from one observation
	meanErrors   = 5   // maximum distance of the mean weight from 1, in standard errors
)

// Refusal is the error returned if importance-sampling weights are too unreliable for a confidence interval. It names
// the diagnostic that failed.
type Refusal struct {
	Diagnostic string // "mean weight", "effective sample size", "largest share"
	Got, Want  string
}

func (r *Refusal) Error() string {
	return fmt.Sprintf("reliability: Weights: %s is %s, want %s: too few cycles, or forced too hard", r.Diagnostic, r.Got, r.Want)
}

// Weighted accumulates nonnegative observations made under importance sampling, such as the downtime in a cycle, each
// with its log weight. The mean of weight times observation estimates the true mean. The zero Weighted is empty.
type Weighted struct {
	All  Weights // the weights of all observations
	Hits Weights // weight times observation; mostly 0 for a rare event
}

// Add adds one observation.
func (w *Weighted) Add(logWeight, x float64) {
	if !(x >= 0) {
		panic(fmt.Sprintf("reliability: Weighted.Add: observation is %v, want 0 or more", x))
	}
	w.All.Add(logWeight)
	w.Hits.Add(logWeight + log(x))
}

// Merge adds all the observations in o.
func (w *Weighted) Merge(o *Weighted) {
	w.All.Merge(&o.All)
	w.Hits.Merge(&o.Hits)
}

// Err returns a *Refusal if the weights cannot support an interval, because their mean is not 1 or a few of them
// dominate the result. This detects too much biasing: the most likely true outcomes are then hardly sampled, and the
// mean weight is far below 1. The diagnostics are necessary but not sufficient. A failure mode that the biasing makes
// rarer can escape all of them.
func (w *Weighted) Err() error {
	mean, se := w.All.Mean()
	if !(math.Abs(mean-1) <= float64(meanErrors*se)+1e-9) {
		return &Refusal{"mean weight", fmt.Sprintf("%.3g ± %.2g", mean, se), fmt.Sprintf("1 within %d standard errors", meanErrors)}
	}
	if ess := w.Hits.ESS(); ess < minESS {
		return &Refusal{"effective sample size", fmt.Sprintf("%.3g", ess), fmt.Sprintf("at least %d", minESS)}
	}
	if share := w.Hits.Largest(); share > largestShare {
		return &Refusal{"largest share", fmt.Sprintf("%.3g", share), fmt.Sprintf("at most %v", largestShare)}
	}
	return nil
}

const weightedMethod = "importance sampling"

// Estimate returns the true mean with a confidence interval on the log scale. If the weights are too unreliable, the
// estimate has no interval and the error says why.
func (w *Weighted) Estimate(level float64) (Estimate, error) {
	checkLevel("Weighted", level)
	mean, se := w.Hits.Mean()
	n := w.Hits.n
	if err := w.Err(); err != nil {
		return none(mean, level, n, weightedMethod), err
	}
	return aboutLog(mean, studentQuantile(level, n-1)*se/mean, level, n, weightedMethod), nil
}

// Share estimates the long-run fraction of time that a regenerative process spends in the observed state. It divides
// the mean observed time per cycle, from biased cycles, by the mean cycle length, from unbiased cycles
// (measure-specific dynamic importance sampling: Goyal, Shahabuddin, Heidelberger, Nicola, Glynn, IEEE Transactions on
// Computers 41(1), 1992). The interval is on the log-odds scale.
func (w *Weighted) Share(length *Tally, level float64) (Estimate, error) {
	e, err := w.Per(length, level)
	if err != nil {
		return e, err
	}
	share := e.Value
	return aboutLogit(share/(1-share), log(e.High/share)/(1-share), level, e.N, weightedMethod), nil
}

// Per estimates the true mean divided by the mean of unbiased lengths, such as outages per unit of time. The interval
// is on the log scale.
func (w *Weighted) Per(length *Tally, level float64) (Estimate, error) {
	checkLevel("Weighted", level)
	mean, se := w.Hits.Mean()
	value, n := mean/length.Mean(), min(w.Hits.n, length.n)
	if err := w.Err(); err != nil {
		return none(value, level, n, weightedMethod), err
	}
	u, v := se/mean, length.StandardError()/length.Mean()
	half := float64(studentQuantile(level, n-1) * math.Sqrt(float64(u*u)+float64(v*v)))
	return aboutLog(value, half, level, n, weightedMethod), nil
}
