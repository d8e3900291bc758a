package reliability

// poisson returns the Poisson probabilities around the mean; weights[0] is the probability of first. It includes every
// term that is at least 1e-30 times the largest. The least parameter is the minimum number of terms after the largest.
// Following Fox and Glynn (1988), it starts at the mode, works outward by ratios, and normalizes. That avoids overflow
// and the underflow of exp(-mean).
func poisson(mean float64, least int) (first int, weights []float64) {
	const smallest = 1e-30
	mode := int(mean)
	first = mode
	below := []float64{1}
	for w := 1.; first > 0 && w > smallest; first-- {
		w = float64(w * (float64(first) / mean))
		below = append(below, w)
	}
	weights = make([]float64, 0, 2*len(below))
	for i := len(below) - 1; i >= 0; i-- {
		weights = append(weights, below[i])
	}
	for w, k := 1., mode+1; w > smallest || k <= mode+least; k++ {
		w = float64(w * (mean / float64(k)))
		weights = append(weights, w)
	}
	total := 0.
	for _, w := range ascending(weights) {
		total += w
	}
	for i := range weights {
		weights[i] /= total
	}
	return first, weights
}

// tails returns, for each weight, the sum of all later weights.
func tails(weights []float64) []float64 {
	t, sum := make([]float64, len(weights)), 0.
	for i := len(weights) - 1; i >= 0; i-- {
		t[i] = sum
		sum += weights[i]
	}
	return t
}

// ascending sorts a unimodal sequence in ascending order, which minimizes rounding error in a sum.
func ascending(hill []float64) []float64 {
	sorted := make([]float64, len(hill))
	i, j := 0, len(hill)-1
	for k := range sorted {
		if hill[i] <= hill[j] {
			sorted[k] = hill[i]
			i++
		} else {
			sorted[k] = hill[j]
			j--
		}
	}
	return sorted
}
