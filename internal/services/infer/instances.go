package infer

import (
	"math"
	"slices"
)

// A life is the time from an instance's first request to its last.
type life struct {
	from, to int64
	requests int
}

func (l life) length() float64 { return float64(max(l.to-l.from, 1)) }

// activeAtOnce returns the usual number of instances that share the load at one time. Counting ids would add those that a
// deployment has replaced, and those of a test environment, which get far fewer requests.
func activeAtOnce(lives []life) int {
	if len(lives) == 0 {
		return 0
	}
	all := lives[0]
	busiest := 0.0 // requests per unit of time
	for _, l := range lives {
		all.from = min(all.from, l.from)
		all.to = max(all.to, l.to)
		if l.requests >= fewRequests {
			busiest = max(busiest, float64(l.requests)/l.length())
		}
	}
	const moments = 101
	var counts [moments]int
	for _, l := range lives {
		least := busiest * l.length() / 4
		if float64(l.requests) < least-3*math.Sqrt(least) {
			continue
		}
		// An instance ran before its first request and after its last. A few requests say nothing about when.
		const gaps, tooFew = 3, 10
		margin := gaps * l.length() / float64(l.requests)
		for i := range counts {
			at := all.length() * (float64(i) + 0.5) / moments
			if l.requests < tooFew || float64(l.from-all.from)-margin <= at && at <= float64(l.to-all.from)+margin {
				counts[i]++
			}
		}
	}
	slices.Sort(counts[:])
	return max(1, counts[moments/2])
}
