package dist

import "math"

// minFloat returns the smallest x in [lo, hi] that satisfies ok, which must be monotonic and true at hi. It takes at
// most 64 bisection steps over the ordered float64 values.
func minFloat(lo, hi float64, ok func(x float64) bool) float64 {
	l, h := rank(lo), rank(hi)
	for l < h {
		m := l + int64(uint64(h-l)/2)
		if ok(unrank(m)) {
			h = m
		} else {
			l = m + 1
		}
	}
	return unrank(h)
}

// maxFloat returns the largest x that satisfies ok, which must be true up to some x and false above it.
func maxFloat(ok func(x float64) bool) float64 {
	firstFalse := minFloat(math.Inf(-1), math.Inf(1), func(x float64) bool { return !ok(x) })
	return math.Nextafter(firstFalse, math.Inf(-1))
}

// rank numbers the float64s in ascending order; unrank is its inverse.
func rank(x float64) int64 {
	b := int64(math.Float64bits(x))
	return b ^ int64(uint64(b>>63)>>1)
}

func unrank(n int64) float64 { return math.Float64frombits(uint64(n ^ int64(uint64(n>>63)>>1))) }

// minCount returns the smallest integer k in [lo, hi] that satisfies ok, which must be monotonic and true at hi. lo
// and hi must be integers below 2^53.
func minCount(lo, hi float64, ok func(k float64) bool) float64 {
	for lo < hi {
		m := lo + math.Floor(float64((hi-lo)*0.5))
		if ok(m) {
			hi = m
		} else {
			lo = m + 1
		}
	}
	return hi
}
