package studies

import "lightcone/internal/stats"

// Choose returns the binomial coefficient.
func Choose(n, k int) float64 { return stats.Choose(n, k) }

// Majority reports whether more than half of the nodes are up.
func Majority(up []bool) bool {
	n := 0
	for _, u := range up {
		if u {
			n++
		}
	}
	return 2*n > len(up)
}
