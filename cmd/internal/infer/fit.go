package infer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/document"
	"lightcone/models/dist"
)

const (
	maxListed    = 5    // samples up to this number are listed
	maxKnots     = 11   // the most percentiles in a distribution, with the minimum and the maximum
	maxCounts    = 6    // the most values in a distribution of counts
	fitTolerance = 0.03 // the relative error at which a percentile is added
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
	return sorted[min(max(int(math.Ceil(percent*float64(len(sorted))/100-1e-9))-1, 0), len(sorted)-1)]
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

// fitTime sorts a sample of times, and returns a short distribution with its shape, its tail and its mean. The result
// is empty if the times are negligible.
func fitTime(sample []time.Duration) string {
	slices.Sort(sample)
	average := mean(sample)
	switch {
	case average < float64(time.Microsecond)/2:
		return ""
	case float64(sample[len(sample)-1]-sample[0]) <= fitTolerance*average:
		return formatTime(average)
	case len(sample) <= maxListed:
		var list []string
		for _, d := range sample {
			list = append(list, formatTime(float64(d)))
		}
		return "empirical(" + strings.Join(list, ", ") + ")"
	}
	knots := keepMean(chooseKnots(sample, average), average)
	var list []string
	for _, k := range knots {
		name := cmp.Or(map[float64]string{0: "min", 100: "max"}[k.Percent], "p"+strconv.FormatFloat(k.Percent, 'f', -1, 64))
		list = append(list, name+"="+formatTime(k.Value))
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
	add := func(percent float64) {
		i := slices.IndexFunc(knots, func(k dist.Percentile) bool { return k.Percent > percent })
		knots = slices.Insert(knots, i, dist.Percentile{Percent: percent, Value: at(percent)})
	}
	for _, percent := range []float64{50, 90, 99} {
		if supported(percent) {
			add(percent)
		}
	}
	for len(knots) < min(maxKnots, int(math.Log2(n))+1) {
		q, worst, most := curve(knots), 0.0, fitTolerance
		for _, percent := range grid {
			noise := math.Sqrt(percent*(100-percent)/n) / 2 // half a standard error, in percent
			x := q.Quantile(percent / 100)
			miss := max(at(percent-noise)-x, x-at(percent+noise)) / max(at(percent), average/2)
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
		add(worst)
	}
	return knots
}

// keepMean adjusts the knots so that their distribution has the given mean. It lowers the maximum if that is an outlier
// which the curve gives too much weight, and scales all values to remove the rest of the difference.
func keepMean(knots []dist.Percentile, want float64) []dist.Percentile {
	fitted := func() float64 { m, _ := curve(knots).Moments(); return m }
	last, before := &knots[len(knots)-1], knots[len(knots)-2].Value
	for range 20 {
		if fitted() <= 1.02*want || last.Value < 2*before {
			break
		}
		last.Value = before + 0.85*(last.Value-before)
	}
	if factor := want / fitted(); math.Abs(factor-1) > 0.005 {
		for i := range knots {
			knots[i].Value *= factor
		}
	}
	for i := range knots[1:] {
		knots[i+1].Value = max(knots[i+1].Value, 1)
	}
	return knots
}

// maxTimes is the most calls that one item of a scenario can make.
const maxTimes = 10_000

// fitCount sorts a sample of positive counts, and returns a short distribution with about its mean, and that mean. The
// distribution is empty if all counts are 1.
func fitCount(sample []int) (string, float64) {
	slices.Sort(sample)
	if n := min(sample[0], maxTimes); n >= min(sample[len(sample)-1], maxTimes) {
		if n == 1 {
			return "", 1
		}
		return strconv.Itoa(n), float64(n)
	}
	groups := groupCounts(sample, 1)
	for ratio := 1.1; len(groups) > maxCounts; ratio *= 1.1 {
		groups = groupCounts(sample, ratio)
	}
	shares, largest, total := make([]float64, len(groups)), 0, 0.0
	for i, g := range groups {
		shares[i] = roundDown(float64(len(g)) / float64(len(sample)))
		if total += shares[i]; shares[i] > shares[largest] {
			largest = i
		}
	}
	shares[largest] += 1 - total
	parts, sum := make([]string, len(groups)), 0.0
	for i, g := range groups {
		value := min(math.Round(mean(g)), maxTimes)
		parts[i], sum = fmt.Sprintf("%s: %.0f", decimal(shares[i], 9), value), sum+shares[i]*value
	}
	return "mixture(" + strings.Join(parts, ", ") + ")", sum
}

// groupCounts splits sorted counts into groups whose largest count is at most ratio times the smallest.
func groupCounts(sorted []int, ratio float64) (groups [][]int) {
	for from, i := 0, 1; i <= len(sorted); i++ {
		if i == len(sorted) || float64(sorted[i]) > ratio*float64(sorted[from]) {
			groups, from = append(groups, sorted[from:i]), i
		}
	}
	return groups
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
