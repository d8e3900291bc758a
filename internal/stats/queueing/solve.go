package queueing

import "math"

// least finds the smallest positive x for which enough returns true, by bisection from a guess. The predicate must be
// monotonic.
func least(guess float64, enough func(x float64) bool) float64 {
	low, high := 0.0, guess
	for finite(high) && !enough(high) {
		low, high = high, high+high
	}
	for range 48 {
		if middle := float64((low + high) / 2); enough(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

// normalized divides weights by their sum.
func normalized(weights []float64) []float64 {
	sum := 0.0
	for _, w := range weights {
		sum += w
	}
	for i := range weights {
		weights[i] /= sum
	}
	return weights
}

func finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
