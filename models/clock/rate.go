package clock

import (
	"math"
	"math/bits"
	"strconv"

	"lightcone/sim"
)

// PPB is a clock's drift in parts per billion. A clock with drift d advances 1 + d/10^9 seconds per true second.
type PPB int64

const (
	// PPM is one part per million, about 86 ms per day. Quartz clocks are accurate to a few tens of ppm.
	PPM PPB = 1000
	// MaxDrift is the largest drift in either direction. A clock never stops or runs at twice the true rate.
	MaxDrift PPB = billion - 1

	billion = 1_000_000_000
)

// FromPPM converts a drift in parts per million, rounding to parts per billion and clamping to MaxDrift.
func FromPPM(ppm float64) PPB {
	return PPB(max(-float64(MaxDrift), min(math.Round(float64(ppm*1000)), float64(MaxDrift))))
}

// String returns the drift in parts per million, such as "12.5ppm".
func (d PPB) String() string { return strconv.FormatFloat(float64(d)/1000, 'f', -1, 64) + "ppm" }

// rate returns the clock's rate in units of 10^-9.
func (d PPB) rate() uint64 { return uint64(billion + d) }

// clamp limits d to +-most.
func (d PPB) clamp(most PPB) PPB { return max(-most, min(d, most)) }

// advance returns how far a clock with the given rate advances in t ns, floor((t*rate + carry) / 10^9), and the
// remainder. The result does not overflow if carry < 10^9, t < 2^63 and rate < 2*10^9.
func advance(t, rate, carry uint64) (shown, rest uint64) {
	part := t%billion*rate + carry // the fraction of a second
	return t/billion*rate + part/billion, part % billion
}

// reach is the inverse of advance: it returns the smallest t in which the clock advances by at least d, or
// math.MaxUint64 if there is none.
func reach(d, rate, carry uint64) uint64 {
	if d == 0 {
		return 0
	}
	hi, lo := bits.Mul64(d, billion)
	lo, borrow := bits.Sub64(lo, carry, 0)
	lo, c := bits.Add64(lo, rate-1, 0)
	hi = hi - borrow + c
	if hi >= rate {
		return math.MaxUint64
	}
	t, _ := bits.Div64(hi, lo, rate)
	return t
}

// after returns base + d, saturating at the end of the range.
func after(base sim.Local, d uint64) sim.Local {
	if room := uint64(math.MaxInt64) - uint64(base); d > room {
		return math.MaxInt64
	}
	return sim.Local(uint64(base) + d)
}

// since returns l - base, or 0 if that is negative.
func since(base, l sim.Local) uint64 {
	if l <= base {
		return 0
	}
	return uint64(l) - uint64(base)
}

// instant converts t to a true time, saturating at Never.
func instant(t uint64) sim.Time {
	if t > uint64(sim.Never) {
		return sim.Never
	}
	return sim.Time(t)
}

// plus returns l + d, saturating at the ends of the range.
func plus(l sim.Local, d int64) sim.Local {
	switch s := l + sim.Local(d); {
	case d > 0 && s < l:
		return math.MaxInt64
	case d < 0 && s > l:
		return math.MinInt64
	default:
		return s
	}
}
