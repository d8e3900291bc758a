package clock

import (
	"math"
	"time"

	"lightcone/sim"
)

const (
	trendReadings = 32                     // more readings average out more noise, but follow a wandering rate later
	phi           = float64(15*PPM) / 1e9  // PHI, the drift that is assumed until it is known (RFC 5905, section 7.2)
	jump          = 128 * time.Millisecond // STEPT (RFC 5905, appendix A.5.5.6)
	usualRate     = float64(500*PPM) / 1e9 // MAXFREQ, the most drift that NTP expects (the same appendix)
)

// trend estimates how fast the reference time gains on a node's monotonic clock. It fits a line to the latest readings by least
// squares. Corrections of the wall clock do not enter, so they cannot feed back into the estimate.
type trend struct {
	ring [trendReadings]measure
	n    int // the number of readings since the last jump

	rate        float64 // in seconds per second
	uncertainty float64 // its standard error, once there are three readings
	confirmed   float64 // the last rate on which three or more readings have agreed
}

// add reports whether a clock has jumped since the last reading, which makes all earlier ones useless.
// isCorrected says that the node makes up for its drift.
func (t *trend) add(m measure, isCorrected bool) (hasJumped bool) {
	if t.n >= 2 {
		last := t.ring[(t.n-1)%trendReadings]
		surprise := m.lead - last.leadAt(m.at, t.rate)
		leeway := jump
		if isCorrected && m.delay > 0 { // a small jump would bend the rate too, and the delays bound the errors of the readings
			leeway = min(jump, time.Duration(usualRate*float64(m.at-last.at)))
		}
		hasJumped = surprise.Abs() > leeway+m.delay+last.delay
	}
	if hasJumped {
		t.n = 0
	}
	t.ring[t.n%trendReadings] = m
	t.n++
	t.fit(m)
	if t.n >= 3 {
		t.confirmed = t.rate
	}
	return hasJumped
}

// learned returns the rate that a node makes up for. Two readings cannot tell drift from a jump between them, so an unusual rate
// must wait for a third.
func (t *trend) learned() float64 {
	if t.n == 2 && math.Abs(t.rate-t.confirmed) <= usualRate {
		return t.rate
	}
	return t.confirmed
}

// fit measures from the newest reading, since a float64 cannot hold large times exactly.
func (t *trend) fit(newest measure) {
	readings := t.ring[:min(t.n, trendReadings)]
	n := float64(len(readings))
	var meanX, meanY float64
	for _, m := range readings {
		meanX += float64(m.at-newest.at) / n
		meanY += float64(m.lead-newest.lead) / n
	}
	var xx, xy, yy float64
	for _, m := range readings {
		x := float64(m.at-newest.at) - meanX
		y := float64(m.lead-newest.lead) - meanY
		xx += float64(x * x)
		xy += float64(x * y)
		yy += float64(y * y)
	}
	if xx == 0 {
		return
	}
	t.rate = xy / xx
	if len(readings) > 2 {
		residuals := max(yy-float64(t.rate*xy), 0)
		t.uncertainty = math.Sqrt(residuals / (n - 2) / xx)
	}
}

// aging returns how fast a reading loses its worth. That is the drift which the readings prove or, if the node makes up for
// its drift, the error of that estimate.
func (t *trend) aging(isCorrected bool) float64 {
	switch {
	case t.n < 3:
		return max(phi, math.Abs(t.rate))
	case isCorrected:
		return t.uncertainty
	}
	const byChance = 2 // standard errors
	return max(math.Abs(t.rate)-float64(byChance*t.uncertainty), 0)
}

// leadAt returns the lead at a later time, if it grows at a rate.
func (m measure) leadAt(now sim.Local, rate float64) time.Duration {
	return m.lead + time.Duration(math.Round(float64(rate*float64(now-m.at))))
}
