package services

import (
	"slices"
	"time"

	"lightcone/sim"
)

// pool is a caller's view of the instances of one service.
type pool struct {
	to *service
	roster
	inFlight []int32 // this caller's attempts in flight, by instance
	turn     int

	held    []ring[ref] // calls that wait or waited for a free instance; with Hash, one list per instance; nil if calls are never held
	overdue int         // number of overdue attempts
	polling bool
	pause   time.Duration // interval between the last two polls
}

func (o *pool) count(id sim.NodeID) *int32 { return &o.inFlight[id-o.to.nodes[0]] }

func (o *pool) load(id sim.NodeID) int32 {
	if o.Loads != nil {
		return o.Loads[id-o.to.nodes[0]]
	}
	return *o.count(id)
}

// choose picks the instance for a call. A hedge avoids the instance tried last, unless the key determines the instance.
func (o *pool) choose(c *call, r *sim.Rand) sim.NodeID {
	among := o.Members
	if c.is.open > 0 && len(among) > 1 && o.to.Balancer != Hash {
		among = slices.DeleteFunc(slices.Clone(among), func(id sim.NodeID) bool { return id == c.is.last })
	}
	n := len(among)
	if n == 1 {
		return among[0]
	}
	switch o.to.Balancer {
	case Random:
		return among[r.IntN(n)]
	case TwoChoices:
		i := r.IntN(n)
		a, b := among[i], among[(i+1+r.IntN(n-1))%n]
		if o.load(b) < o.load(a) {
			return b
		}
		return a
	case LeastLoaded:
		return o.leastLoaded(among, r)
	case Hash:
		return o.owner(c.is.key)
	}
	o.turn = (o.turn + 1) % len(o.Members)
	return among[o.turn%n]
}

// leastLoaded picks a random instance among those with the lowest load.
func (o *pool) leastLoaded(among []sim.NodeID, r *sim.Rand) sim.NodeID {
	best, alike := among[0], 1
	for _, id := range among[1:] {
		if more := o.load(id) - o.load(best); more < 0 {
			best, alike = id, 1
		} else if more == 0 {
			alike++
			if r.IntN(alike) == 0 {
				best = id
			}
		}
	}
	return best
}

// owner returns the member with the highest weight for a key (rendezvous hashing). Only the keys of an instance that
// joins or leaves change owner.
func (o *pool) owner(key uint32) (best sim.NodeID) {
	of, highest := mixed(0, uint64(key)), uint64(0)
	for _, id := range o.Members {
		if weight := mixed(of, uint64(id-o.to.nodes[0])); weight >= highest {
			best, highest = id, weight
		}
	}
	return best
}

func (p *instance) onRoster(from sim.NodeID, r roster) {
	s, _ := p.model.at(from)
	if s == p.service {
		p.group = len(r.Group)
	}
	if i := slices.Index(p.callees, s); i >= 0 && r.Version > p.pools[i].Version {
		p.pools[i].roster = r
	}
}

func (p *instance) askForRosters() {
	for _, s := range p.callees {
		if s.hasController() {
			p.env.Send(s.controller(), rosterWanted{})
		}
	}
	if p.needsSize() {
		p.env.Send(p.controller(), rosterWanted{})
	}
}
