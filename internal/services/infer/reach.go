package infer

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/text/readable"
)

// checkReach compares the share of entry requests that reach each service in the traces with that share in the model,
// which samples each call independently. The share decides how many requests a failure of the service affects.
func (b *builder) checkReach(order []*Endpoint, entries []int32) {
	reached, counted := b.observedReach(entries)
	var differing []string
	for _, s := range b.Services {
		missed := missProbabilities(order, s)
		var all reach
		var worst *Entry
		var atWorst reach
		for _, entry := range b.Entries {
			n := float64(counted[entry.To])
			if n == 0 {
				continue
			}
			own := reach{float64(reached[entry.To][s]) / n, 1 - missed[entry.To], n}
			if own.differs() && own.error() > atWorst.error() {
				worst = entry
				atWorst = own
			}
			weight := entry.Weight / b.entryWeight()
			all.observed += weight * own.observed
			all.modeled += weight * own.modeled
			all.requests += n
		}
		switch {
		case all.differs():
			s.reach = fmt.Sprintf("%s of requests reach it in the traces, and %s in the scenario", readable.Percent(all.observed, 3), readable.Percent(all.modeled, 3))
			differing = append(differing, fmt.Sprintf("%s (%s in the traces, %s in the scenario)",
				s.Name, readable.Percent(all.observed, 3), readable.Percent(all.modeled, 3)))
		case worst != nil:
			differing = append(differing, fmt.Sprintf("%s from %s (%s in the traces, %s in the scenario)",
				s.Name, worst.To.Label(), readable.Percent(atWorst.observed, 3), readable.Percent(atWorst.modeled, 3)))
		}
	}
	if differing != nil {
		b.warn("Some calls depend on each other, but the scenario samples them independently. It is wrong about the share "+
			"of requests that reach a service, and so about the effect of its failure: %s.", some(differing))
	}
}

// reach is the share of entry requests that lead to a request at a service.
type reach struct{ observed, modeled, requests float64 }

func (r reach) error() float64 { return math.Abs(r.observed - r.modeled) }

// differs reports whether the shares differ by a twentieth, by more than one request, and by more than chance explains.
// The model was fitted to the same requests, so chance explains much less than a binomial standard error.
func (r reach) differs() bool {
	standardError := math.Sqrt(max(r.modeled*(1-r.modeled), 0) / r.requests)
	return r.error() > max(0.05*r.observed, 1.5/r.requests, 1.5*standardError)
}

// observedReach counts, by entry point, the requests that succeeded, and how many of those reached each service. A
// request that failed may have stopped before its calls.
func (b *builder) observedReach(entries []int32) (reached map[*Endpoint]map[*Service]int, counted map[*Endpoint]int) {
	reached = map[*Endpoint]map[*Service]int{}
	counted = map[*Endpoint]int{}
	lastEntry := map[*Service]int{} // one more than the index of the last entry request that reached the service
	var stack []int32
	for i, root := range entries {
		if b.log.requests[root].failed {
			continue
		}
		entry := b.endpoints[b.log.requests[root].operation]
		if counted[entry]++; reached[entry] == nil {
			reached[entry] = map[*Service]int{}
		}
		for stack = append(stack, root); len(stack) > 0; {
			r := &b.log.requests[stack[len(stack)-1]]
			stack = stack[:len(stack)-1]
			if s := b.endpoints[r.operation].Service; lastEntry[s] != i+1 {
				lastEntry[s] = i + 1
				reached[entry][s]++
			}
			for _, k := range b.log.callsOf(r) {
				stack = append(stack, k.callee)
			}
		}
	}
	return reached, counted
}

// maxRounds bounds the iteration of missProbabilities, which needs more than two rounds only for cycles of calls.
const maxRounds = 100

// missProbabilities returns, for each endpoint, the probability that a request in the model never leads to a service.
func missProbabilities(order []*Endpoint, s *Service) map[*Endpoint]float64 {
	missed := make(map[*Endpoint]float64, len(order))
	for _, e := range order {
		if e.Service != s {
			missed[e] = 1
		}
	}
	for round, change := 0, 1.0; round < maxRounds && change > 1e-6; round++ {
		change = 0
		for _, e := range slices.Backward(order) {
			if e.Service != s {
				p := e.missProbability(missed)
				change = max(change, missed[e]-p)
				missed[e] = p
			}
		}
	}
	return missed
}

func (e *Endpoint) missProbability(missed map[*Endpoint]float64) float64 {
	p := 1.0
	for _, step := range e.Steps {
		alternatives := 0.0
		for _, c := range step.Calls {
			hit := c.Probability * (1 - c.allMiss(missed[c.To]))
			if step.OneOf {
				alternatives += hit
			} else {
				p *= 1 - hit
			}
		}
		p *= max(1-alternatives, 0)
	}
	return p
}

// allMiss returns the probability that all repetitions of a call miss a service, given that of one.
func (c *Call) allMiss(one float64) float64 {
	if c.Times == "" || one == 0 || one == 1 {
		return one
	}
	sum := 0.0
	for _, count := range c.counts {
		sum += count.share * math.Pow(one, count.value)
	}
	return sum
}
