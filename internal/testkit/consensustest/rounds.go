package consensustest

import "testing"

// rounds returns the number of iterations for a case: n, or short in -short mode.
func rounds(n, short int) int {
	if testing.Testing() && testing.Short() {
		return short
	}
	return n
}
