package swarm

import "lightcone/sim"

// A failover run tests a change of leader in an otherwise healthy cluster. One kind of fault hits the protocol's first role,
// with at most one kind of operator request, while busy clients watch. A stale read needs a leader that has served for a
// while, a successor that commits at once, and a client at each. Independent choices rarely leave a run calm enough for that.

// failoverShare is the share of failover runs among the sampled runs that check only invariants.
const failoverShare = 0.4

func (o option) inFailovers(weight int) option {
	o.failoverWeight = weight
	return o
}

// failoverWeightOf returns how often a kind of fault causes the failover. Only isolation both elects a successor and keeps
// the news from a leader that still serves.
func failoverWeightOf(kind string) int {
	if kind == "isolate" {
		return 4
	}
	return 1
}

// forFailover identifies the random stream of narrowToFailover.
const forFailover = 0x5d

// narrowToFailover changes sampled options into those of a failover run, if the seed is one of those. It needs a scenario
// with clients, and with a fault that can hit a role.
func (x *Space) narrowToFailover(picks []int, seed uint64) {
	if x.scenario.Clients == nil || x.scenario.IsExternal() || x.strainOf(seed) != Stalling {
		return
	}
	r := sim.NewRand(seed, sim.ForStudy, forFailover)
	if !r.Bool(failoverShare) {
		return
	}
	cause, ok := x.drawCause(&r)
	if !ok {
		return
	}
	for i := range x.choices {
		c := &x.choices[i]
		if c.onRole && i != cause {
			picks[i] = asWritten
		} else if total := c.failoverWeight(); total > 0 {
			picks[i] = c.failoverOption(r.IntN(total))
		}
	}
}

// drawCause samples the index of the choice that adds the fault of a failover run.
func (x *Space) drawCause(r *sim.Rand) (cause int, ok bool) {
	total := 0
	for i := range x.choices {
		weight := x.choices[i].failoverWeight()
		if !x.choices[i].onRole || weight == 0 {
			continue
		}
		total += weight
		if r.IntN(total) < weight {
			cause = i
		}
	}
	return cause, total > 0
}

func (c *choice) failoverWeight() (total int) {
	for _, o := range c.options {
		total += o.failoverWeight
	}
	return total
}

// failoverOption returns the index of the option that a number below c.failoverWeight() stands for.
func (c *choice) failoverOption(n int) int {
	i := 0
	for n >= c.options[i].failoverWeight {
		n -= c.options[i].failoverWeight
		i++
	}
	return i
}
