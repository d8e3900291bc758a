package promtext

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/models/dist"
)

// MaxBuckets is the maximum number of buckets in a histogram.
const MaxBuckets = 4000

// series is the histogram of one label set.
type series struct {
	first      sample
	buckets    map[float64]sample // by upper bound
	sum, count *sample
}

// seriesOf identifies the label set of a sample.
func seriesOf(s sample) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.labels)) {
		if name != "le" && name != "quantile" && s.labels[name] != "" {
			b.WriteString(strconv.Quote(name) + strconv.Quote(s.labels[name]))
		}
	}
	return b.String()
}

// group divides samples into series, in order of appearance.
func group(samples []sample) (all []*series, _ *Problem) {
	byLabels := map[string]*series{}
	for _, s := range samples {
		if s.name == "" { // some libraries export quantiles next to the buckets
			continue
		}
		id := seriesOf(s)
		if byLabels[id] == nil {
			byLabels[id] = &series{first: s, buckets: map[float64]sample{}}
			all = append(all, byLabels[id])
		}
		if p := byLabels[id].add(s); p != nil {
			return nil, p
		}
	}
	return all, nil
}

// add adds a sample. A sample with a timestamp replaces an earlier one.
func (x *series) add(s sample) *Problem {
	var earlier *sample
	switch s.name {
	case "_sum":
		earlier, x.sum = x.sum, &s
	case "_count":
		earlier, x.count = x.count, &s
	default:
		le, given := s.labels["le"]
		if !given {
			return s.wrong("a bucket without the label le", wantClassic)
		}
		bound, err := strconv.ParseFloat(le, 64)
		if err != nil || bound != bound || bound < 0 && s.value != 0 || bound > 1e30 && !math.IsInf(bound, 1) {
			return s.wrong("le="+quoted(le), "a bound from 0 to 1e30, or +Inf")
		}
		if old, is := x.buckets[bound]; is {
			earlier = &old
		}
		if bound >= 0 {
			x.buckets[bound] = s
		}
	}
	if s.name != "_sum" && !(s.value >= 0 && s.value <= 1e30) {
		return s.wrong(fmt.Sprint("the count ", s.value), "a count from 0 to 1e30")
	}
	if earlier != nil && !s.stamped {
		return s.wrong(fmt.Sprintf("the same series as in line %d", earlier.line), "each series once: keep one scrape, or give each instance a label")
	}
	return nil
}

// check completes the +Inf bucket from _count, and checks that the counts are cumulative.
func (x *series) check() *Problem {
	top, complete := x.buckets[math.Inf(1)]
	switch {
	case !complete && x.count == nil:
		return x.first.wrong(`a series without the bucket le="+Inf" and without _count`, "a complete histogram; the file may be cut off")
	case !complete:
		x.buckets[math.Inf(1)] = *x.count
	case x.count != nil && math.Abs(x.count.value-top.value) > 1+top.value/100: // a scrape need not be atomic
		return x.count.wrong(fmt.Sprint("the count ", x.count.value), fmt.Sprintf("%v, as in the +Inf bucket in line %d", top.value, top.line))
	}
	if len(x.buckets) == 1 {
		return x.first.wrong("a histogram without finite buckets", wantClassic)
	}
	var last sample
	for _, bound := range slices.Sorted(maps.Keys(x.buckets)) {
		s := x.buckets[bound]
		if s.value < last.value-last.value/1e12 { // as in Prometheus, rounding errors do not count
			return s.wrong(fmt.Sprint("the count ", s.value), fmt.Sprintf("at least %v, as in line %d: each bucket also counts the values of the lower ones", last.value, last.line))
		}
		last = s
	}
	return nil
}

// histogramOf adds up the series of a metric.
func histogramOf(samples []sample, metric string, unit time.Duration, linear bool) (h dist.Histogram, _ *Problem) {
	all, p := group(samples)
	for i := 0; p == nil && i < len(all); i++ {
		p = all[i].check()
	}
	if p != nil {
		return h, p
	}
	all = slices.DeleteFunc(all, func(x *series) bool { return x.buckets[math.Inf(1)].value == 0 })
	if len(all) == 0 {
		return h, &Problem{Key: "metric", Got: quoted(metric) + ", an empty histogram", Want: wantObservations}
	}
	buckets := commonBuckets(all, unit)
	if len(buckets) > MaxBuckets {
		return h, &Problem{Key: "metric", Got: fmt.Sprint(len(buckets), " buckets"), Want: fmt.Sprint("at most ", MaxBuckets)}
	}
	h, err := dist.NewHistogram(buckets)
	if err != nil {
		return h, &Problem{Key: "labels", Got: "series without a common bound above 0", Want: "labels that select series with the same buckets"}
	}
	mean := float64(meanOf(all) * float64(unit))
	if linear || mean != mean {
		return h, nil
	}
	if h, err = h.WithMean(mean); err != nil {
		return h, all[0].sum.wrong(fmt.Sprintf("a mean of %.4gms from _sum and _count", mean/1e6), "a mean that the buckets allow; to ignore _sum, set linear: true")
	}
	return h, nil
}

// commonBuckets adds up the counts at the bounds that all series have, and converts the bounds to nanoseconds.
func commonBuckets(all []*series, unit time.Duration) (buckets []dist.Bucket) {
	var last dist.Bucket
	for _, bound := range slices.Sorted(maps.Keys(all[0].buckets)) {
		b, common := dist.Bucket{Bound: math.Round(float64(bound * float64(unit)))}, true
		for i := 0; common && i < len(all); i++ {
			var s sample
			s, common = all[i].buckets[bound]
			b.Count += s.value
		}
		if !common {
			continue
		}
		if len(buckets) > 0 && b.Bound == last.Bound { // less than a nanosecond apart
			buckets = buckets[:len(buckets)-1]
		}
		last = dist.Bucket{Bound: b.Bound, Count: max(b.Count, last.Count)}
		buckets = append(buckets, last)
	}
	return buckets
}

// meanOf returns the mean of all series, or NaN if one has no _sum.
func meanOf(all []*series) float64 {
	var sum, count float64
	for _, x := range all {
		if x.sum == nil {
			return math.NaN()
		}
		n := x.buckets[math.Inf(1)].value
		if x.count != nil {
			n = x.count.value
		}
		sum, count = sum+x.sum.value, count+n
	}
	return sum / count
}
