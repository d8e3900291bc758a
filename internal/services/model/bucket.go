package services

import "lightcone/sim"

// bucket is the state of a RateLimit. The zero value is full.
type bucket struct {
	missing float64 // tokens that the bucket lacked at the time at
	at      sim.Local
}

// take removes a token and reports whether there was one. A nil limit always has one.
func (b *bucket) take(limit *RateLimit, now sim.Local) bool {
	if limit == nil {
		return true
	}
	const rounding = 1e-9 // lets requests that arrive at exactly the rate pass
	b.missing, b.at = max(0, b.missing-float64(limit.Rate*max(now.Sub(b.at), 0).Seconds())), now
	if b.missing+1 > float64(limit.Burst)+rounding {
		return false
	}
	b.missing++
	return true
}
