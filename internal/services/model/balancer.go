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
	usable   []sim.NodeID // the instances that the balancer may choose
	inFlight []int32      // this caller's attempts in flight, by instance
	turn     int
	skipped  []sim.NodeID // instances that round-robin passed over for a hedge, and that go next; never modified in place

	held    []ring[ref] // calls that wait or waited for a free instance; with Hash, one list per instance; nil if calls are never held
	overdue int         // number of overdue attempts
	polling bool
	pause   time.Duration // interval between the last two polls

	hosts    []host // for Outliers, by instance
	sweeping bool   // a sweep is scheduled
}

// newPool returns the view that an instance of one service has of another service when it starts.
func newPool(from, to *service, instance int) pool {
	group := to.nodes[:to.Instances]
	o := pool{to: to, roster: roster{Members: group, Group: group}, usable: group, inFlight: make([]int32, len(to.nodes)), turn: instance}
	if to.Balancer == Free || to.Balancer == "" && from.Messages != nil {
		o.held = make([]ring[ref], 1)
	} else if to.Balancer == Hash && from.Messages != nil {
		o.held = make([]ring[ref], len(to.nodes))
	}
	if to.Outliers != nil {
		o.hosts = make([]host, len(to.nodes))
	}
	return o
}

func (o *pool) count(id sim.NodeID) *int32 { return &o.inFlight[id-o.to.nodes[0]] }

func (o *pool) load(id sim.NodeID) int32 {
	if o.Loads != nil {
		return o.Loads[id-o.to.nodes[0]]
	}
	return *o.count(id)
}

// choose picks the instance for a call, or Nobody if none is usable. A hedge avoids the instance tried last, unless the
// key determines the instance.
func (o *pool) choose(c *call, r *sim.Rand) sim.NodeID {
	among := o.usable
	switch {
	case len(among) == 1:
		return among[0]
	case len(among) == 0:
		return sim.Nobody
	case c.is.open > 0 && o.to.Balancer != Hash:
		among = slices.DeleteFunc(slices.Clone(among), func(id sim.NodeID) bool { return id == c.is.last })
	}
	if !c.is.edge.Avoid {
		return o.pick(among, c, r)
	}
	if o.to.Balancer == Hash || o.to.Balancer == LeastLoaded {
		return o.pick(untried(among, c), c, r)
	}
	id := o.pick(among, c, r)
	for n := 0; n < c.is.edge.Reselect && c.is.attempts.includes(id); n++ {
		id = o.pick(among, c, r)
	}
	return id
}

// untried returns the instances that a call has not tried or, if it has tried them all, all of them.
func untried(among []sim.NodeID, c *call) []sim.NodeID {
	if c.is.attempts == nil {
		return among
	}
	if rest := slices.DeleteFunc(slices.Clone(among), c.is.attempts.includes); len(rest) > 0 {
		return rest
	}
	return among
}

// pick applies the balancer to a list of instances.
func (o *pool) pick(among []sim.NodeID, c *call, r *sim.Rand) sim.NodeID {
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
		return o.owner(among, c.is.key)
	}
	return o.nextInTurn(among)
}

// nextInTurn returns the next instance of the rotation that is in among, which is a nonempty part of o.usable. An
// instance that a hedge must avoid keeps its turn for the next attempt, so that all instances get the same share.
func (o *pool) nextInTurn(among []sim.NodeID) sim.NodeID {
	for i, id := range o.skipped {
		if inGroup(among, id) {
			o.skipped = slices.Concat(o.skipped[:i], o.skipped[i+1:])
			return id
		}
	}
	for {
		o.turn = (o.turn + 1) % len(o.usable)
		id := o.usable[o.turn]
		if len(among) == len(o.usable) || inGroup(among, id) {
			return id
		}
		if !slices.Contains(o.skipped, id) {
			o.skipped = append(slices.Clip(o.skipped), id)
		}
	}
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

// owner returns the instance with the highest weight for a key (rendezvous hashing). Only the keys of an instance that
// joins or leaves change owner.
func (o *pool) owner(among []sim.NodeID, key uint32) (best sim.NodeID) {
	of, highest := mixed(0, uint64(key)), uint64(0)
	for _, id := range among {
		if weight := mixed(of, uint64(id-o.to.nodes[0])); weight >= highest {
			best, highest = id, weight
		}
	}
	return best
}

func (p *instance) onRoster(from sim.NodeID, r roster) {
	s, _ := p.model.at(from)
	if s == p.service {
		p.group = r.Group
	}
	if i := slices.Index(p.callees, s); i >= 0 && r.Version > p.pools[i].Version {
		o := &p.pools[i]
		o.roster = r
		if o.hosts != nil {
			p.updateHosts(o)
		}
		o.refresh()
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
