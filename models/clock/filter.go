package clock

import (
	"time"

	"lightcone/sim"
)

// stages is the size of the sample register (RFC 5905, section 10; NSTAGE in appendix A.1.1).
const stages = 8

// filter is NTP's clock filter (RFC 5905, section 10). Of the last eight samples, it trusts the one with the lowest
// delay, because a short round trip leaves the least room for asymmetry. A sample's age counts against it as far as the
// clock has drifted since.
type filter struct {
	ring [stages]measure
	n    int       // the number of samples added
	used sim.Local // the time of the last accepted sample
	any  bool      // whether any sample has been accepted
}

// measure is one reading of the reference time.
type measure struct {
	// lead is the reference time minus the monotonic time. Unlike an offset from the wall clock, it stays valid when that
	// clock is corrected.
	lead   time.Duration
	delay  time.Duration
	at     sim.Local // on the monotonic clock
	sample Sample    // with NTP, as it was taken
}

func (f *filter) add(m measure) {
	f.ring[f.n%stages] = m
	f.n++
}

// pick returns the sample with the smallest distance, which is half its delay plus aging times its age. Ties go to the
// newest sample. isNew says that it is newer than the last accepted one. The filter must not be empty.
func (f *filter) pick(now sim.Local, aging float64) (best measure, isNew bool) {
	var least time.Duration
	for i := f.n - 1; i >= 0 && i >= f.n-stages; i-- {
		m := f.ring[i%stages]
		distance := m.delay/2 + time.Duration(float64(aging*float64(now-m.at)))
		if i == f.n-1 || distance < least {
			best = m
			least = distance
		}
	}
	if f.any && best.at <= f.used {
		return best, false
	}
	f.used = best.at
	f.any = true
	return best, true
}
