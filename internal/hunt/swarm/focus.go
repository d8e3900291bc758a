package swarm

import "lightcone/sim"

// A focus is a combination of options that some bugs need, and that independent choices rarely make.
type focus uint8

const (
	// A failover run tests a change of leader in an otherwise healthy cluster. One kind of fault hits the protocol's first
	// role, with at most one kind of operator request, while busy clients watch. A stale read needs a leader that has served
	// for a while, a successor that commits at once, and a client at each.
	failover focus = iota

	// In a contested run, any server of a small cluster could take over from a leader that is still alive. Messages come late
	// and twice, restarts are quick, and with almost only reads no server is behind. Leases overlap in such runs.
	contest

	focuses // their number
)

// The shares of the focuses among the sampled runs that check only invariants.
const (
	failoverShare = 0.4
	contestShare  = 0.15
)

// forFocus identifies the random stream of narrowToFocus.
const forFocus = 0x5d

// narrowToFocus changes sampled options into those of a focus, if the seed has one. It needs a scenario with clients, and with
// a fault that can hit a role.
func (s written) narrowToFocus(choices []choice, picks []int, seed uint64) {
	if s.Clients == nil || s.IsExternal() {
		return
	}
	r := sim.NewRand(seed, sim.ForStudy, forFocus)
	f := failover
	if !r.Bool(failoverShare) {
		if !r.Bool(contestShare / (1 - failoverShare)) {
			return
		}
		f = contest
	}
	cause, ok := drawCause(choices, &r)
	if !ok {
		return
	}
	for i := range choices {
		c := &choices[i]
		isCause := f == failover && i == cause
		if c.onRole && !isCause {
			picks[i] = asWritten
		} else if total := c.focusWeight(f); total > 0 {
			picks[i] = c.focusOption(f, r.IntN(total))
		}
	}
}

// drawCause samples the index of the choice that adds the fault of a failover run.
func drawCause(choices []choice, r *sim.Rand) (cause int, ok bool) {
	total := 0
	for i := range choices {
		weight := choices[i].focusWeight(failover)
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
