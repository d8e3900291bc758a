// Package synchrony states the assumptions of the protocols whose timeouts must never be wrong.
package synchrony

import (
	"time"

	"lightcone/protocols/declare"
)

// Within adds the assumption that every message arrives before a deadline, by the clock of the node that waits for it. A timer wins
// a tie with a message, and no real clock is perfect, so a message gets only 99 % of that time. The rest is for two clocks that
// drift in opposite directions, over the given number of such waits in a row.
func Within(a declare.Assumptions, deadline time.Duration, waits int) declare.Assumptions {
	const hundredthInPPM = 10_000
	return a.WithMaxDelay(deadline - deadline/100).WithMaxDrift(hundredthInPPM / 2 / max(waits, 1))
}
