package queueing

import (
	"math"

	"lightcone/models/dist"
)

// Zipf returns the request probabilities of the given number of keys, where the k-th key's is proportional to 1/k^s.
// With s = 0, all keys are equally likely.
func Zipf(keys int, s float64) []float64 {
	shares := make([]float64, max(0, keys))
	for k := range shares {
		shares[k] = dist.Pow(float64(k+1), -s)
	}
	return normalized(shares)
}

// TTLHits returns the hit ratio of a cache that keeps a key for ttl after a miss, given the read rate and each key's
// share of the reads. A miss takes no time, and is followed by share * rate * ttl hits on average (Jung, Berger and
// Balakrishnan, Modeling TTL-based Internet Caches, INFOCOM 2003).
func TTLHits(shares []float64, rate, ttl float64) (ratio float64) {
	if !(rate >= 0 && ttl >= 0) {
		return math.NaN()
	}
	for _, share := range shares {
		ratio += share - share/(1+float64(share*float64(rate*ttl)))
	}
	return ratio
}

// LRUHits returns the hit ratio of an LRU cache that holds size keys. It uses the approximation of Che, Tung and Wang
// (IEEE JSAC 20(7), 2002): a key stays cached for as many reads as it takes, on average, to request size distinct keys.
func LRUHits(shares []float64, size int) float64 {
	switch {
	case size <= 0:
		return 0
	case size >= len(shares):
		return 1
	}
	after := func(reads float64) (keys, ratio float64) {
		for _, share := range shares {
			if share > 0 {
				held := -dist.Expm1(float64(-share * reads))
				keys, ratio = keys+held, ratio+float64(share*held)
			}
		}
		return keys, ratio
	}
	_, ratio := after(least(float64(size), func(reads float64) bool {
		keys, _ := after(reads)
		return keys >= float64(size)
	}))
	return ratio
}
