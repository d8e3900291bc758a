package reliability

import (
	"fmt"
	"math"
)

// poissonBinomial returns the probabilities that exactly 0, 1, ... n of n independent components are down, given each
// component's unavailability. All terms are positive, so each result has full relative accuracy.
func poissonBinomial(q ...float64) []float64 {
	pmf := make([]float64, len(q)+1)
	pmf[0] = 1
	for i, q := range q {
		for k := i + 1; k >= 1; k-- {
			pmf[k] = float64(pmf[k]*(1-q)) + float64(pmf[k-1]*q)
		}
		pmf[0] = float64(pmf[0] * (1 - q))
	}
	return pmf
}

// unavailabilityKofN returns the probability that fewer than k components are up, given their unavailabilities.
func unavailabilityKofN(k int, q ...float64) float64 {
	if k < 1 || k > len(q) {
		panic(fmt.Sprintf("reliability: UnavailabilityKofN: k is %d, want 1 to %d", k, len(q)))
	}
	pmf := poissonBinomial(q...)
	sum := 0.
	for down := len(q); down > len(q)-k; down-- { // add the small terms first
		sum += pmf[down]
	}
	return sum
}

// UnavailabilityAlike returns the probability that fewer than k of n identical components are up.
func UnavailabilityAlike(k, n int, q float64) float64 {
	list := make([]float64, n)
	for i := range list {
		list[i] = q
	}
	return unavailabilityKofN(k, list...)
}

// Nines converts an unavailability to a number of nines: 3 for 0.001, +Inf for 0.
func Nines(unavailability float64) float64 { return 0 - log(unavailability)/math.Ln10 }

// Year (365 days) and Month (30 days), in hours.
const (
	Year  = 365 * 24.
	Month = 30 * 24.
)

// Downtime returns the expected downtime within a period, in the period's unit.
func Downtime(unavailability, within float64) float64 { return float64(unavailability * within) }
