package reliability

import (
	"fmt"
	"math"

	"lightcone/internal/stats"
)

// PoissonBinomial returns the probabilities that exactly 0, 1, ... n of n independent components are down, given each
// component's unavailability. All terms are positive, so each result has full relative accuracy.
func PoissonBinomial(q ...float64) []float64 {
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

// UnavailabilityKofN returns the probability that fewer than k components are up, given their unavailabilities.
func UnavailabilityKofN(k int, q ...float64) float64 {
	if k < 1 || k > len(q) {
		panic(fmt.Sprintf("reliability: UnavailabilityKofN: k is %d, want 1 to %d", k, len(q)))
	}
	pmf := PoissonBinomial(q...)
	sum := 0.
	for down := len(q); down > len(q)-k; down-- { // add the small terms first
		sum += pmf[down]
	}
	return sum
}

// UnavailabilityMajority returns the probability that no majority of n identical components is up.
func UnavailabilityMajority(n int, q float64) float64 { return UnavailabilityAlike(n/2+1, n, q) }

// UnavailabilityAlike returns the probability that fewer than k of n identical components are up.
func UnavailabilityAlike(k, n int, q float64) float64 {
	list := make([]float64, n)
	for i := range list {
		list[i] = q
	}
	return UnavailabilityKofN(k, list...)
}

// BetaBinomialKofN returns the probability that fewer than k of n correlated components are up. Their unavailability
// follows a beta distribution with mean q, which gives any two components the correlation rho. With rho = 0 they are
// independent.
func BetaBinomialKofN(k, n int, q, rho float64) float64 {
	if k < 1 || k > n || !(q >= 0 && q <= 1) || !(rho >= 0 && rho < 1) {
		panic(fmt.Sprintf("reliability: BetaBinomialKofN(%d, %d, %v, %v), want 1 <= k <= n, q from 0 to 1, rho from 0 to below 1", k, n, q, rho))
	}
	sum := 0.
	for down := n; down > n-k; down-- {
		term := stats.Choose(n, down) // Polya's urn: each draw adds rho of its own kind
		for i := range n {
			of := 1 - rho + float64(float64(i)*rho)
			if i < down {
				term = float64(term*(float64(q*(1-rho))+float64(float64(i)*rho))) / of
			} else {
				term = float64(term*(float64((1-q)*(1-rho))+float64(float64(i-down)*rho))) / of
			}
		}
		sum += term
	}
	return sum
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

// ReplicasNeeded returns the number of independent replicas, each down with probability q, needed for the probability
// that all are down to be at most target.
func ReplicasNeeded(q, target float64) (int, error) {
	if !(q > 0 && q < 1) || !(target > 0 && target < 1) {
		return 0, fmt.Errorf("reliability: ReplicasNeeded: q is %v and target %v, want both between 0 and 1", q, target)
	}
	n := max(log(target)/log(q), 1)
	if nearest := math.Round(n); math.Abs(n-nearest) < float64(1e-9*n) { // target is a power of q, up to rounding
		n = nearest
	}
	return int(math.Ceil(n)), nil
}

// NoFailure returns the probability that none of n machines fails within a period, if times to failure are exponential
// with mean mttf. Any consistent unit works.
func NoFailure(n int, mttf, within float64) float64 { return exp(-float64(n) * within / mttf) }

// SomeFailure returns 1 - NoFailure, without cancellation.
func SomeFailure(n int, mttf, within float64) float64 {
	return -expm1(-float64(n) * within / mttf)
}
