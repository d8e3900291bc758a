package sim

import (
	"math/bits"
	"testing"
)

// TestMessageStreamsKeepApart checks the steps that space message streams along the generator's sequence. Draw i of
// message (from, to, k) is the hash of base + from*fromStep + to*toStep + k*kStep + i*golden. If two draws of nearby
// names had nearly equal inputs, their independence would depend on the hash alone. There are about 3 million
// combinations of coefficients up to 20, so by chance the smallest sum should be near 2^64/2^22 = 2^42. A sum below
// 2^32 indicates a linear relation between the steps.
func TestMessageStreamsKeepApart(t *testing.T) {
	const reach = 20
	for a := -reach; a <= reach; a++ {
		for b := -reach; b <= reach; b++ {
			for c := -reach; c <= reach; c++ {
				for d := 0; d <= reach; d++ {
					if a == 0 && b == 0 && c == 0 {
						continue
					}
					x := int64(uint64(a)*fromStep + uint64(b)*toStep + uint64(c)*kStep + uint64(d)*golden)
					if n := bits.Len64(uint64(max(x, -x))); n <= 32 {
						t.Fatalf("%d from + %d to + %d k + %d draws = %d, want no relation (at least 2^32)", a, b, c, d, x)
					}
				}
			}
		}
	}
}
