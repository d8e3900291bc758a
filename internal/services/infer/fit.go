package infer

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/stats"
	"lightcone/models/dist"
)

const (
	maxListed     = 5     // samples up to this number are listed
	maxKnots      = 11    // the most percentiles in a distribution, with the minimum and the maximum
	extraKnots    = 12    // the most that are added to them to keep the mean
	meanTolerance = 0.007 // the relative error of the mean at which they are added
	fitTolerance  = 0.03  // the relative error at which a percentile is added
)

// grid lists the percentiles that a fit may use.
var grid = func() (percents []float64) {
	for p := 1; p < 100; p++ {
		percents = append(percents, float64(p))
	}
	return append(percents, 99.5, 99.9, 99.99)
}()

// percentile returns the sample's percentile by the nearest-rank method. The sample is sorted and not empty.
func percentile[T any](sorted []T, percent float64) T {
	return stats.Quantile(sorted, percent/100)
}

// median sorts a sample that is not empty, and returns its median.
func median[T cmp.Ordered](sample []T) T {
	slices.Sort(sample)
	return percentile(sample, 50)
}

func mean[T int | time.Duration | float64](sample []T) (sum float64) {
	for _, x := range sample {
		sum += float64(x)
	}
	return sum / float64(max(len(sample), 1))
}

func variance[T int | time.Duration](sample []T) (sum float64) {
	m := mean(sample)
	for _, x := range sample {
		sum += (float64(x) - m) * (float64(x) - m)
	}
	return sum / float64(max(len(sample), 1))
}

// fitTime sorts a sample of times, and returns a short distribution with its shape, its tail and its mean. Every
// percentile in it is the sample's own, so a few slow requests do not change the others. The result is empty if the
// times are negligible.
func fitTime(sample []time.Duration) string {
	slices.Sort(sample)
	average := mean(sample)
	longest := roundDown(max(float64(percentile(sample, 100)), 1))
	format := func(ns float64) string { return formatTime(min(ns, longest)) } // rounding must not raise the maximum
	switch {
	case average < float64(time.Microsecond)/2:
		return ""
	case float64(sample[len(sample)-1]-sample[0]) <= fitTolerance*average:
		return format(average)
	case len(sample) <= maxListed:
		var list []string
		for _, d := range sample {
			list = append(list, format(float64(d)))
		}
		return "empirical(" + strings.Join(list, ", ") + ")"
	}
	knots := refine(chooseKnots(sample, average), sample, average)
	var list []string
	for i, k := range knots {
		if i > 0 && k.Percent != 50 && k.Percent < 100 && knots[i-1].Value == knots[i+1].Value {
			continue // its neighbors imply it
		}
		name := cmp.Or(map[float64]string{0: "min", 100: "max"}[k.Percent], "p"+strconv.FormatFloat(k.Percent, 'f', -1, 64))
		list = append(list, name+"="+format(k.Value))
	}
	return "quantiles(" + strings.Join(list, ", ") + ")"
}

// curve returns the distribution through the knots, which are valid by construction.
func curve(knots []dist.Percentile) dist.Quantiles {
	q, _ := dist.NewQuantiles(knots...)
	return q
}

// chooseKnots starts with the usual percentiles, and adds the percentile that is fitted worst until all are within
// the tolerance or within their sampling error.
func chooseKnots(sorted []time.Duration, average float64) (knots []dist.Percentile) {
	n := float64(len(sorted))
	at := func(percent float64) float64 { return max(float64(percentile(sorted, percent)), 1) }
	supported := func(percent float64) bool { return n*min(percent, 100-percent) >= 99 }
	knots = []dist.Percentile{{Value: float64(sorted[0])}, {Percent: 100, Value: at(100)}}
	for _, percent := range []float64{50, 90, 99} {
		if supported(percent) {
			knots = withKnot(knots, sorted, percent)
		}
	}
	for len(knots) < min(maxKnots, int(math.Log2(n))+1) {
		q, worst, most := curve(knots), 0.0, fitTolerance
		for _, percent := range grid {
			noise := math.Sqrt(percent*(100-percent)/n) / 2 // half a standard error, in percent
			x := q.Quantile(percent / 100)
			miss := max(at(percent-noise)-x, x-at(percent+noise)) / max(at(percent), average)
			if percent < 95 && int(percent)%5 != 0 {
				miss *= 0.7 // round percentiles are easier to read
			}
			if supported(percent) && miss > most {
				worst, most = percent, miss
			}
		}
		if worst == 0 {
			break
		}
		knots = withKnot(knots, sorted, worst)
	}
	return knots
}

func withKnot(knots []dist.Percentile, sorted []time.Duration, percent float64) []dist.Percentile {
	i := slices.IndexFunc(knots, func(k dist.Percentile) bool { return k.Percent > percent })
	return slices.Insert(knots, i, dist.Percentile{Percent: percent, Value: max(float64(percentile(sorted, percent)), 1)})
}

// refine adds knots while the curve misses the mean, as it does when it smooths over the jump to a second mode or to an
// outlier. Each goes between the two knots that contribute most to the error.
func refine(knots []dist.Percentile, sorted []time.Duration, average float64) []dist.Percentile {
	for range extraKnots {
		q := curve(knots)
		fitted, _ := q.Moments()
		if math.Abs(fitted-average) <= meanTolerance*average {
			break
		}
		fit := misfit{q, sorted, math.Copysign(1, fitted-average)}
		i, area := fit.largest(knots, coarseSteps)
		if area < 100*math.Abs(fitted-average)/4 { // the coarse search has missed a narrow gap
			i, _ = fit.largest(knots, fineSteps)
		}
		where := fit.worst(knots[i].Percent, knots[i+1].Percent)
		if where == 0 {
			break
		}
		knots = withKnot(knots, sorted, where)
	}
	return knots
}

// misfit measures how far a curve is above a sample if sign is 1, or below it if sign is -1.
type misfit struct {
	curve  dist.Quantiles
	sorted []time.Duration
	sign   float64
}

func (m misfit) at(percent float64) float64 {
	return m.sign * (m.curve.Quantile(percent/100) - float64(percentile(m.sorted, percent)))
}

// The numbers of points at which a misfit is measured between two knots.
const (
	coarseSteps = 16
	fineSteps   = 200
)

// largest returns the index of the knot after which the area of the misfit is largest, and that area.
func (m misfit) largest(knots []dist.Percentile, steps int) (index int, most float64) {
	for i := range knots[1:] {
		if area, _ := m.between(knots[i].Percent, knots[i+1].Percent, steps); area > most {
			index = i
			most = area
		}
	}
	return index, most
}

// between returns the area of the misfit between two percentiles, and the percentile at which it is largest.
func (m misfit) between(from, to float64, steps int) (area, worst float64) {
	width := (to - from) / float64(steps)
	most := math.Inf(-1)
	for i := range steps {
		percent := from + (float64(i)+0.5)*width
		miss := m.at(percent)
		area += miss * width
		if miss > most {
			most = miss
			worst = percent
		}
	}
	return area, worst
}

// worst returns a percentile between two others at which the misfit is about largest, or 0 if there is none.
func (m misfit) worst(from, to float64) float64 {
	_, worst := m.between(from, to, fineSteps)
	for scale := 1.0; scale <= 1e8; scale *= 10 { // round percentiles are easier to read
		for _, percent := range []float64{math.Floor(worst*scale) / scale, math.Ceil(worst*scale) / scale} {
			if percent > from && percent < to && m.at(percent) >= 0.9*m.at(worst) {
				return percent
			}
		}
	}
	return 0
}

// roundDown rounds a positive number down to three significant digits.
func roundDown(x float64) float64 {
	scale := math.Pow10(2 - int(math.Floor(math.Log10(x))))
	return math.Floor(x*scale+1e-9) / scale
}

// decimal formats a number with the given number of significant digits, and without an exponent.
func decimal(x float64, digits int) string {
	return strconv.FormatFloat(document.Rounded(x, digits), 'f', -1, 64)
}

// formatTime formats nanoseconds with three significant digits.
func formatTime(ns float64) string {
	switch ns = document.Rounded(math.Round(ns), 3); {
	case ns == 0:
		return "0s"
	case ns < 1e3:
		return decimal(ns, 3) + "ns"
	case ns < 1e6:
		return decimal(ns/1e3, 3) + "us"
	case ns < 1e9:
		return decimal(ns/1e6, 3) + "ms"
	}
	return decimal(ns/1e9, 3) + "s"
}
