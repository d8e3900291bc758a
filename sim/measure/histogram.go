package measure

import (
	"iter"
	"math/bits"
	"time"

	"lightcone/internal/stats"
)

// Histogram counts durations in 32 buckets per power of two. It assumes that durations are spread evenly between their
// bucket's minimum and maximum, so a quantile is off by less than 1/32. Durations that equal the maximum, as timeouts
// do, are counted exactly. Merging histograms gives the histogram of all their durations. The zero Histogram is empty.
type Histogram struct {
	N     int
	Sum   float64 // in nanoseconds
	pages [64 - fineBits]*[1 << fineBits]bucket
}

const fineBits = 5

type bucket struct {
	n, top int // top is the number of durations equal to hi
	lo, hi time.Duration
}

// Add counts a nonnegative duration.
func (h *Histogram) Add(d time.Duration) {
	h.Sum += float64(d)
	h.put(bucket{1, 1, d, d})
}

func (h *Histogram) put(more bucket) {
	power := bits.Len64(uint64(more.lo) >> fineBits)
	index := more.lo >> max(power-1, 0) & (1<<fineBits - 1)
	h.page(power)[index].merge(more)
	h.N += more.n
}

// Merge adds the durations of another histogram.
func (h *Histogram) Merge(other *Histogram) {
	h.N += other.N
	h.Sum += other.Sum
	for power, from := range &other.pages {
		if from == nil {
			continue
		}
		into := h.page(power)
		for i := range from {
			if from[i].n > 0 {
				into[i].merge(from[i])
			}
		}
	}
}

// page returns the buckets of one power of two, which it allocates on first use.
func (h *Histogram) page(power int) *[1 << fineBits]bucket {
	if h.pages[power] == nil {
		h.pages[power] = new([1 << fineBits]bucket)
	}
	return h.pages[power]
}

// merge adds the durations of a bucket that is not empty.
func (b *bucket) merge(more bucket) {
	if b.n == 0 || more.lo < b.lo {
		b.lo = more.lo
	}
	if more.hi > b.hi {
		b.hi = more.hi
		b.top = more.top
	} else if more.hi == b.hi {
		b.top += more.top
	}
	b.n += more.n
}

func (h *Histogram) buckets() iter.Seq[bucket] {
	return func(yield func(bucket) bool) {
		for _, page := range &h.pages {
			for i := 0; page != nil && i < len(page); i++ {
				if page[i].n > 0 && !yield(page[i]) {
					return
				}
			}
		}
	}
}

// Quantile returns the smallest duration d such that a fraction p of the durations are at most d. It returns 0 for an
// empty histogram.
func (h *Histogram) Quantile(p float64) time.Duration {
	rank := stats.Rank(h.N, p)
	for b := range h.buckets() {
		if rank <= b.n-b.top {
			return b.lo + time.Duration(float64(float64(b.hi-b.lo)*float64(rank-1))/float64(b.n-b.top))
		} else if rank <= b.n {
			return b.hi
		}
		rank -= b.n
	}
	return 0
}

// Within returns how many durations do not exceed d.
func (h *Histogram) Within(d time.Duration) (n float64) {
	for b := range h.buckets() {
		n += b.within(d)
	}
	return n
}

func (b bucket) within(d time.Duration) float64 {
	switch {
	case d >= b.hi:
		return float64(b.n)
	case d >= b.lo:
		return 1 + float64(float64(b.n-b.top)*float64(d-b.lo))/float64(b.hi-b.lo)
	}
	return 0
}

// Bucket returns the range and count of the bucket in which d is interpolated. If d is counted exactly or lies in no
// bucket, the range is just d.
func (h *Histogram) Bucket(d time.Duration) (lo, hi time.Duration, n int) {
	for b := range h.buckets() {
		if b.lo <= d && d < b.hi {
			return b.lo, b.hi, b.n - b.top
		}
	}
	return d, d, 0
}

// Variance estimates the variance of the durations from the buckets, in square nanoseconds.
func (h *Histogram) Variance() (v float64) {
	mean := h.Sum / float64(max(h.N, 1))
	for b := range h.buckets() {
		width := float64(b.hi - b.lo)
		top, middle := float64(b.hi)-mean, float64(b.lo)+float64(width/2)-mean
		v += float64(float64(b.top)*top*top) + float64(float64(b.n-b.top)*(float64(middle*middle)+float64(width*width)/12))
	}
	return v / float64(max(h.N, 1))
}
