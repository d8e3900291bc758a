// Package fnv1a computes the 64-bit FNV-1a hash in one call. Random streams and digests depend on its values.
package fnv1a

// Sum returns the hash of some bytes.
func Sum[T string | []byte](data T) uint64 {
	const offset, prime = 14695981039346656037, 1099511628211
	h := uint64(offset)
	for i := range len(data) {
		h = (h ^ uint64(data[i])) * prime
	}
	return h
}
