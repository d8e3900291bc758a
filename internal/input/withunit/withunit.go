// Package withunit marks times that were written with a unit. Package fault refuses any other mean time below a microsecond,
// since in Go that is almost surely a number that lacks its unit.
package withunit

import (
	"lightcone/models/dist"
	"lightcone/sim"
)

// marked is a distribution of times that are meant to be short.
type marked struct{ dist.Dist }

// Mark returns a distribution with the samples of d, for which [IsMissing] is false. d is nil if it could not be parsed.
func Mark(d dist.Dist) dist.Dist {
	if d != nil && IsMissing(d) {
		return marked{d}
	}
	return d
}

// IsMissing reports whether a valid distribution of times seems to lack its unit.
func IsMissing(d dist.Dist) bool {
	if _, ok := d.(marked); ok {
		return false
	}
	if c, ok := d.(dist.Constant); ok && c.Value <= 1 { // the usual way to write "at once", since an outage needs a length
		return false
	}
	return dist.Mean(d) < sim.Microsecond
}
