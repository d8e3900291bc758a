package dist

import (
	"math"

	"lightcone/sim"
)

// ziggurat holds the tables of the ziggurat method (Marsaglia and Tsang, The Ziggurat Method for Generating Random
// Variables, J. Stat. Software 5(8), 2000), which covers a decreasing density f with 256 layers of equal area v. Layer
// i is the rectangle [0, x[i]] x [f(x[i]), f(x[i+1])], where x[1] = r > x[2] > ... > x[256] = 0. Layer 0 is the
// rectangle [0, r] x [0, f(r)] plus the tail beyond r, and is given the width of a rectangle with the same area. One
// 64-bit draw picks the layer (8 bits), the sign (1 bit) and the position (53 bits).
type ziggurat struct {
	width  [256]float64 // x[i] / 2^53
	inside [256]uint64  // positions below this certainly lie under f: 2^53 x[i+1]/x[i]
	height [257]float64 // f(x[i])
}

// These constants, taken from the paper, are the points at which the tails start. A test checks that the 256 layers
// then end at f(0) = 1.
const (
	normalTail      = 3.6541528853610088
	exponentialTail = 7.69711747013104972
)

var (
	normalLayers = layers(normalTail, float64(sqrtPi/math.Sqrt2*Erfc(normalTail/math.Sqrt2)),
		func(x float64) float64 { return Exp(float64(-0.5 * float64(x*x))) },
		func(y float64) float64 { return Sqrt(float64(-2 * Log(y))) })
	exponentialLayers = layers(exponentialTail, Exp(-exponentialTail),
		func(x float64) float64 { return Exp(-x) },
		func(y float64) float64 { return -Log(y) })
)

// layers builds the tables for a density f with f(0) = 1 and inverse g. tail is the area beyond r.
func layers(r, tail float64, f, g func(float64) float64) *ziggurat {
	const positions = 1 << 53
	z := new(ziggurat)
	v := float64(r*f(r)) + tail
	x := v / f(r)
	z.height[0] = 0
	for i := range 256 {
		next := r
		if i > 0 {
			next = g(math.Min(f(x)+v/x, 1))
		}
		if i == 255 {
			next = 0
		}
		z.width[i] = x / positions
		z.inside[i] = uint64(float64(next / x * positions))
		z.height[i+1] = f(next)
		x = next
	}
	return z
}

// standardNormal samples the normal distribution with mean 0 and variance 1.
func standardNormal(r *sim.Rand) float64 {
	for {
		u := r.Uint64()
		i, position := u&255, u>>11
		x := float64(float64(position) * normalLayers.width[i])
		if position < normalLayers.inside[i] || normalEdge(r, i, &x) {
			if u&256 != 0 {
				return -x
			}
			return x
		}
	}
}

// normalEdge accepts or rejects an x outside the inner rectangle of layer i. In layer 0, it replaces x with a sample
// from the tail.
func normalEdge(r *sim.Rand, i uint64, x *float64) bool {
	if i == 0 {
		*x = normalTail + normalBeyond(r)
		return true
	}
	lo, hi := normalLayers.height[i], normalLayers.height[i+1]
	return lo+float64((hi-lo)*r.Float64()) < Exp(float64(-0.5*float64(*x**x)))
}

// normalBeyond samples the excess of a normal value over normalTail (Marsaglia, Generating a Variable from the Tail of
// the Normal Distribution, Technometrics 6(1), 1964).
func normalBeyond(r *sim.Rand) float64 {
	for {
		x := standardExponential(r) / normalTail
		if y := standardExponential(r); 2*y > float64(x*x) {
			return x
		}
	}
}

// standardExponential samples the exponential distribution with mean 1.
func standardExponential(r *sim.Rand) float64 {
	base := 0.0
	for {
		u := r.Uint64()
		i, position := u&255, u>>11
		x := float64(float64(position) * exponentialLayers.width[i])
		if position < exponentialLayers.inside[i] {
			return base + x
		}
		if i == 0 {
			base += exponentialTail // the distribution is memoryless, so the tail is a shifted copy
			continue
		}
		lo, hi := exponentialLayers.height[i], exponentialLayers.height[i+1]
		if lo+float64((hi-lo)*r.Float64()) < Exp(-x) {
			return base + x
		}
	}
}
