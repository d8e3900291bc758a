package deployment

import (
	"math/bits"
	"slices"

	"lightcone/internal/setup/failures"
	"lightcone/models/reliability"
)

// secondsPerYear is that of a year of 365 days, as everywhere in lightcone.
const secondsPerYear = 365 * 24 * 3600

// A chain is the Markov chain of independent components. It gives each step of a path its weight in the long run.
//
// Let q be a component's rate of failure divided by its rate of repair. The chain is in a state for the share allUp times the
// product of q over the components that are down. All rates are per second.
type chain struct {
	components []failures.Component
	failure    []float64 // the rate of each component
	repair     []float64
	totalRate  float64 // the sum of the rates of failure
	allUp      float64 // the share of the time in which no component is down
}

// newChain returns the chain in which failures are some factor more frequent than the components say.
func newChain(components []failures.Component, factor float64) *chain {
	c := &chain{components: components, allUp: 1}
	for _, component := range components {
		failure := factor / component.MTTF.Seconds()
		repair := 1 / component.MTTR.Seconds()
		c.failure = append(c.failure, failure)
		c.repair = append(c.repair, repair)
		c.totalRate += failure
		c.allUp *= repair / (failure + repair)
	}
	return c
}

func (c *chain) q(i int) float64 { return c.failure[i] / c.repair[i] }

// overlap returns about the probability that another component is down when one fails.
func (c *chain) overlap() (sum float64) {
	for i := range c.components {
		sum += c.q(i)
	}
	return sum
}

// byNumberDown returns the shares of the time in which no, one, two, and three or more components are down.
func (c *chain) byNumberDown() [4]float64 {
	shares := [4]float64{1} // no subtraction, which would lose the digits
	for i := range c.components {
		down := c.failure[i] / (c.failure[i] + c.repair[i])
		shares[3] += shares[2] * down
		shares[2] = shares[2]*(1-down) + shares[1]*down
		shares[1] = shares[1]*(1-down) + shares[0]*down
		shares[0] *= 1 - down
	}
	return shares
}

// A visit is a step of a path, with its weights.
type visit struct {
	path  path
	step  int
	down  []int   // the components that explain it, if the service stays down
	rate  float64 // how often the step begins
	share float64 // the share of the time that is spent in it
}

// visits returns every step with at most two components down. The shares of each state add up to its probability, and are
// divided among the ways to reach it, since a protocol's state depends on the order of failures.
func (c *chain) visits() (visits []visit) {
	// stay is the mean time until the next failure or repair, with only one component down.
	stay := func(i int) float64 { return 1 / (c.repair[i] + c.totalRate - c.failure[i]) }
	for i, first := range c.components {
		a := setOf(first.Servers)
		rate := c.allUp * c.failure[i]
		visits = append(visits,
			visit{path: single(a), step: 0, down: []int{i}, rate: rate, share: rate * stay(i)},
			visit{path: single(a), step: 1, rate: rate * stay(i) * c.repair[i]},
		)
		for j, second := range c.components {
			if i == j {
				continue
			}
			b := setOf(second.Servers)
			both := c.allUp * c.q(i) * c.failure[j]
			eitherRepair := c.repair[i] + c.repair[j]
			visits = append(visits, visit{path: pair(a, b, a), step: 1, down: []int{i, j}, rate: both, share: both / eitherRepair})
			for _, left := range []int{i, j} {
				repaired := i + j - left
				p := pair(a, b, setOf(c.components[left].Servers))
				rate := both * c.repair[repaired] / eitherRepair
				visits = append(visits,
					visit{path: p, step: 2, down: []int{i, j}, rate: rate, share: rate * stay(left)},
					visit{path: p, step: 3, rate: rate * stay(left) * c.repair[left]},
				)
			}
		}
	}
	return visits
}

// tenures returns the share of the time in which each of some servers leads. A leader stays until it fails, and any of the
// survivors is equally likely to follow it, so the role settles where failures are rare.
func tenures(leaders []int, components []failures.Component) []float64 {
	if len(leaders) < 2 {
		return []float64{1}
	}
	// Among servers that never fail, the first to lead would stay. A trace of movement lets them share the time.
	const trace = 1e-30
	moves := reliability.NewChain(len(leaders))
	for from, leader := range leaders {
		rates := slices.Repeat([]float64{trace}, len(leaders))
		for _, c := range components {
			down := setOf(c.Servers)
			if !down.has(leader) {
				continue
			}
			successors := setOf(leaders) &^ down
			if successors == 0 { // all start anew
				successors = setOf(leaders)
			}
			for to, next := range leaders {
				if successors.has(next) {
					rates[to] += 1 / c.MTTF.Hours() / float64(bits.OnesCount64(uint64(successors)))
				}
			}
		}
		for to, rate := range rates {
			if to != from {
				moves.Rate(from, to, rate)
			}
		}
	}
	shares, err := moves.Steady()
	if err != nil {
		panic("lightcone: " + err.Error()) // every state leads to every other
	}
	return shares
}
