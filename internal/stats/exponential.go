package stats

// Exponential samples the exponential distribution with mean 1. It only compares uniform numbers from [0, 1), so the
// result is the same on every platform (J. von Neumann, Various techniques used in connection with random digits,
// 1951). It takes numbers for as long as they decrease. If there were an odd number of them, the first is the
// fractional part; otherwise it adds one to the integer part and repeats.
func Exponential(uniform func() float64) float64 {
	for whole := 0.0; ; whole++ {
		first := uniform()
		last, odd := first, true
		for next := uniform(); next < last; next = uniform() {
			last, odd = next, !odd
		}
		if odd {
			return whole + first
		}
	}
}
