package skew

import (
	"slices"

	"lightcone/sim"
)

// knot is an instant at which a curve may jump or change its slope. The values are errors in ns.
type knot struct {
	at            sim.Time
	before, after float64
}

// curve is a clock error over a period. It is linear between its knots, which are in order and include both ends.
type curve []knot

// advance returns the curve's values at t, and its knots after t. previous is the last knot before t, and is updated.
func (c curve) advance(previous *knot, t sim.Time) (k knot, rest curve) {
	next := c[0]
	if next.at == t {
		*previous = next
		return next, c[1:]
	}
	value := valueBetween(*previous, next, t)
	return knot{t, value, value}, c
}

func valueBetween(from, to knot, t sim.Time) float64 {
	fraction := float64(t-from.at) / float64(to.at-from.at)
	return from.after + float64(fraction*(to.before-from.after))
}

// inStep calls visit with the values of two curves over the same period, at every knot of either. The flags say which
// of the curves has a knot there.
func inStep(a, b curve, visit func(x, y knot, isOfA, isOfB bool)) {
	var previousA, previousB, x, y knot
	for len(a) > 0 {
		t := min(a[0].at, b[0].at)
		isOfA := a[0].at == t
		isOfB := b[0].at == t
		x, a = a.advance(&previousA, t)
		y, b = b.advance(&previousB, t)
		visit(x, y, isOfA, isOfB)
	}
}

// envelope returns the highest of the curves at every instant if sign is +1, and the lowest if it is -1. Halving keeps
// the work at n log n for n knots, and most knots drop out long before the last merge.
func envelope(curves []curve, sign float64) curve {
	if len(curves) == 1 {
		return curves[0]
	}
	half := len(curves) / 2
	return outer(envelope(curves[:half], sign), envelope(curves[half:], sign), sign)
}

// outer returns the envelope of two curves.
func outer(a, b curve, sign float64) curve {
	if len(a) == 2 && len(b) == 2 { // most clocks are straight lines that do not cross, and need no new curve
		start := sign * (a[0].after - b[0].after)
		end := sign * (a[1].before - b[1].before)
		if start >= 0 && end >= 0 {
			return a
		}
		if start <= 0 && end <= 0 {
			return b
		}
	}
	further := func(x, y float64) float64 { return sign * max(sign*x, sign*y) }
	merged := make(curve, 0, max(len(a), len(b))+1)
	var lastX, lastY knot
	inStep(a, b, func(x, y knot, isOfA, isOfB bool) {
		// The leads are positive where a is further out.
		lastLead := sign * (lastX.after - lastY.after)
		leadBefore := sign * (x.before - y.before)
		leadAfter := sign * (x.after - y.after)
		crosses := lastLead*leadBefore < 0
		if crosses {
			// A crossing that rounds to either end is moved inside, since the knots at the ends may be left out.
			t := interpolate(lastX.at, x.at, lastLead/(lastLead-leadBefore))
			t = min(max(t, lastX.at+1), x.at-1)
			if t > lastX.at {
				value := further(valueBetween(lastX, x, t), valueBetween(lastY, y, t))
				merged = append(merged, knot{t, value, value})
			}
		}
		hidesA := leadBefore < 0 && leadAfter < 0
		hidesB := leadBefore > 0 && leadAfter > 0
		isHidden := hidesA && !isOfB || hidesB && !isOfA
		if !isHidden || crosses {
			merged = append(merged, knot{x.at, further(x.before, y.before), further(x.after, y.after)})
		}
		lastX = x
		lastY = y
	})
	return merged
}

// withKnotAt returns the curve with a knot at t, if t lies within its period.
func (c curve) withKnotAt(t sim.Time) curve {
	i := slices.IndexFunc(c, func(k knot) bool { return k.at >= t })
	if i <= 0 || c[i].at == t {
		return c
	}
	value := valueBetween(c[i-1], c[i], t)
	return slices.Concat(c[:i], curve{{t, value, value}}, c[i:])
}
