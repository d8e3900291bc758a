package swarm

import "lightcone/sim"

// A failover run tests a change of leader in an otherwise healthy cluster. One kind of fault hits the protocol's first role,
// with at most one kind of operator request, while busy clients watch. A stale read needs a leader that has served for a
// while, a successor that commits at once, and a client at each. Independent choices rarely leave a run calm enough for that.

// failoverShare is the share of failover runs among the sampled runs that check only invariants.
const failoverShare = 0.4

// forFailover identifies the random stream of narrowToFailover.
const forFailover = 0x5d

// narrowToFailover changes sampled options into those of a failover run, if the seed is one of those. It needs a scenario
// with clients, and with a fault that can hit a role.
func (s written) narrowToFailover(choices []choice, picks []int, seed uint64) {
	if s.Clients == nil || s.IsExternal() {
		return
	}
	r := sim.NewRand(seed, sim.ForStudy, forFailover)
	if !r.Bool(failoverShare) {
		return
	}
	cause, ok := drawCause(choices, &r)
	if !ok {
		return
	}
	for i := range choices {
		c := &choices[i]
		if c.onRole && i != cause {
			picks[i] = asWritten
		} else if total := c.failoverWeight(); total > 0 {
			picks[i] = c.failoverOption(r.IntN(total))
		}
	}
}

// drawCause samples the index of the choice that adds the fault of a failover run.
func drawCause(choices []choice, r *sim.Rand) (cause int, ok bool) {
	total := 0
	for i := range choices {
		weight := choices[i].failoverWeight()
		if !choices[i].onRole || weight == 0 {
			continue
		}
		total += weight
		if r.IntN(total) < weight {
			cause = i
		}
	}
	return cause, total > 0
}
