package skew

import (
	"math"
	"time"

	"lightcone/models/clock"
	"lightcone/protocols/declare"
)

const (
	boundName     = "max Cristian bound"
	roundTripName = "round trip of max Cristian bound"
)

// cristian keeps the exchange of Cristian's method that has the largest bound on its error.
type cristian struct {
	hasExchange bool
	isEarly     bool // it is from the warm-up, and counts only if no later exchange follows
	bound       time.Duration
	roundTrip   time.Duration
}

func (c *cristian) add(roundTrip, minDelay time.Duration, isEarly bool) {
	bound := max(clock.CristianBound(roundTrip, minDelay), 0) // a slow clock measures too short a round trip
	if bound >= c.bound || c.isEarly && !isEarly {
		*c = cristian{hasExchange: true, isEarly: isEarly, bound: bound, roundTrip: roundTrip}
	}
}

func (c *cristian) metrics() []declare.Measure {
	metric := func(name string, d time.Duration) declare.Measure {
		if !c.hasExchange {
			return declare.Plain(name, "ms", math.NaN(), 0)
		}
		return declare.Plain(name, "ms", milliseconds(float64(d)), 1)
	}
	return []declare.Measure{metric(boundName, c.bound), metric(roundTripName, c.roundTrip)}
}
