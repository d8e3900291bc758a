package reliability

import "math"

// integrateFrom integrates a decaying f from a to infinity. scale is the typical size of x. It uses the double
// exponential formula (Takahasi and Mori 1974), which is accurate to about 1e-12 if it converges. It does not if f has a
// step, or falls steeply far from the scale.
func integrateFrom(f func(float64) float64, a, scale float64) float64 {
	const reach, coarsest, finest = 4.3, 1. / 4, 1. / 128
	term := func(u float64) float64 {
		x := scale * exp(math.Pi/2*math.Sinh(u)) //det:ok shown, never drawn from
		if y := f(a + x); y != 0 {
			return float64(y * float64(x*math.Cosh(u))) //det:ok shown, never drawn from
		}
		return 0
	}
	sum, last := 0., math.NaN()
	for step := coarsest; step >= finest; step /= 2 {
		for i := -int(reach / step); i <= int(reach/step); i++ {
			if i%2 != 0 || step == coarsest { // the others are those of the step before
				sum += term(float64(float64(i) * step))
			}
		}
		integral := float64(sum * float64(math.Pi/2*step))
		if math.Abs(integral-last) <= 1e-10*integral {
			return integral
		}
		last = integral
	}
	return integrateInPieces(f, a, scale, last)
}

// integrateInPieces is like integrateFrom, but slower and for any f. It needs a rough value of the integral.
func integrateInPieces(f func(float64) float64, a, scale, rough float64) float64 {
	tolerance := float64(1e-12 * rough)
	sum := 0.
	for length := scale; !math.IsInf(a+length, 1); length += length {
		piece := simpson(f, a, a+length, f(a), f(a+float64(length/2)), f(a+length), tolerance)
		sum += piece
		if piece <= tolerance && sum >= rough/2 {
			break
		}
		a += length
	}
	return sum
}

// simpson integrates f from a to b by the adaptive Simpson rule, given its values at both ends and in the middle. Unlike
// a Gauss rule, it looks at the ends, and so cannot miss a step.
func simpson(f func(float64) float64, a, b, atA, atMiddle, atB, tolerance float64) float64 {
	middle := a + (b-a)/2
	atLeft, atRight := f(a+(b-a)/4), f(b-(b-a)/4)
	whole := float64((b - a) / 6 * (atA + float64(4*atMiddle) + atB))
	halves := float64((b - a) / 12 * (atA + float64(4*atLeft) + float64(2*atMiddle) + float64(4*atRight) + atB))
	if !(math.Abs(halves-whole) > tolerance) || middle == a || middle == b {
		return halves + (halves-whole)/15
	}
	return simpson(f, a, middle, atA, atLeft, atMiddle, tolerance) + simpson(f, middle, b, atMiddle, atRight, atB, tolerance)
}
