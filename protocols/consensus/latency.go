package consensus

import (
	"slices"
	"time"
)

// MajorityTrip returns the time until a leader has heard from enough servers to form a majority with itself.
func MajorityTrip(servers, leader int, trip func(a, b int) time.Duration) time.Duration {
	if servers == 1 {
		return 0
	}
	var away []time.Duration
	for other := range servers {
		if other != leader {
			away = append(away, trip(leader, other))
		}
	}
	slices.Sort(away)
	return away[servers/2-1]
}

// MeanLatency estimates the mean latency of an operation on a replicated log by sampling delays. An operation goes from
// the client to the leader, makes a round trip to the fastest followers that complete a majority, and returns to the
// client. A real log is slightly slower when messages are reordered, because entries are accepted in order.
func MeanLatency(servers int, delay func() float64) float64 {
	const rounds = 100_000
	trips := make([]float64, servers-1)
	sum := 0.0
	for range rounds {
		for i := range trips {
			trips[i] = delay() + delay()
		}
		slices.Sort(trips)
		majorityTrip := 0.0 // a single server is its own majority
		if servers > 1 {
			majorityTrip = trips[servers/2-1]
		}
		sum += delay() + majorityTrip + delay()
	}
	return sum / rounds
}
