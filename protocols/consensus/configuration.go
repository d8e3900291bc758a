package consensus

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

func (c *Configuration) equal(d *Configuration) bool {
	return slices.Equal(c.Voters, d.Voters) && slices.Equal(c.Outgoing, d.Outgoing) && slices.Equal(c.Learners, d.Learners)
}

func (c *Configuration) clone() *Configuration {
	return &Configuration{slices.Clone(c.Voters), slices.Clone(c.Outgoing), slices.Clone(c.Learners)}
}

// majorities returns the voter sets. A quorum needs a majority of each.
func (c Configuration) majorities() [][]sim.NodeID {
	if len(c.Outgoing) == 0 {
		return [][]sim.NodeID{c.Voters}
	}
	return [][]sim.NodeID{c.Voters, c.Outgoing}
}

// Intersects reports whether every quorum of c has a server in common with every quorum of d.
func (c Configuration) Intersects(d Configuration) bool {
	left, right := c.majorities(), d.majorities()
	sets := append(slices.Clone(left), right...)
	var need []int // for each set, how many more servers its side needs
	for _, s := range sets {
		need = append(need, len(s)/2+1)
	}
	return !divide(classes(sets), need, len(left))
}

// class is a group of servers that belong to exactly the same voter sets, and so are interchangeable when counting
// quorums.
type class struct {
	in []bool
	n  int
}

func classes(sets [][]sim.NodeID) []class {
	var cs []class
	var done []sim.NodeID
	for _, s := range sets {
		for _, id := range s {
			if slices.Contains(done, id) {
				continue
			}
			done = append(done, id)
			in := make([]bool, len(sets))
			for i, t := range sets {
				in[i] = slices.Contains(t, id)
			}
			i := slices.IndexFunc(cs, func(c class) bool { return slices.Equal(c.in, in) })
			if i < 0 {
				i = len(cs)
				cs = append(cs, class{in: in})
			}
			cs[i].n++
		}
	}
	return cs
}

// divide reports whether two disjoint quorums exist. It tries to split the servers into two sides so that each side has
// a majority of each of its voter sets. The sets before index left belong to the left side.
func divide(cs []class, need []int, left int) bool {
	if len(cs) == 0 {
		return slices.Max(need) <= 0
	}
	c := cs[0]
	for k := range c.n + 1 { // k to the left, the others to the right
		rest := slices.Clone(need)
		for i, in := range c.in {
			switch {
			case in && i < left:
				rest[i] -= k
			case in:
				rest[i] -= c.n - k
			}
		}
		if divide(cs[1:], rest, left) {
			return true
		}
	}
	return false
}

// configurationsIntersect checks that any two active configurations intersect. Otherwise two leaders could be elected
// in one term, or a leader could lack committed entries. A server's configuration is active if its log has all
// committed entries; other servers cannot be elected and may be any number of configurations behind. This check catches
// the bug in single-server changes (Ongaro, raft-dev mailing list, 10 July 2015) at its start, before any data is lost.
type configurationsIntersect struct {
	decided decided
	known   []*Configuration // all configurations seen so far
}

func (h *configurationsIntersect) checker(servers int) func(*change) error {
	return (&configurations{configurationsIntersect: h, servers: make([]configured, servers)}).see
}

// configurations checks configurationsIntersect in one world.
type configurations struct {
	*configurationsIntersect
	servers  []configured
	verified map[[2]int]bool // caches whether two known configurations intersect
}

type configured struct {
	node  *server        // nil if the server is down
	conf  *Configuration // the server's current configuration
	known int            // index of conf in known
	held  Index
}

func (j *configurations) see(c *change) error {
	s := &j.servers[c.id]
	s.node = c.node
	if c.node == nil {
		return nil
	}
	if s.conf != c.node.conf {
		s.conf, s.known = c.node.conf, j.number(c.node.conf)
	}
	if len(j.known) == 1 { // before the first change there is nothing to compare or remember
		return nil
	}
	for _, o := range j.servers {
		if o.node != nil {
			j.decided.extend(o.node, o.node.committed, o.node.term)
		}
	}
	if !j.inForce(s) {
		return nil
	}
	for id := range j.servers {
		if o := &j.servers[id]; o.node != nil && o.known != s.known && !j.intersect(s.known, o.known) && j.inForce(o) {
			return fmt.Errorf("%v uses configuration %+v and %v uses %+v, which have disjoint quorums",
				c.id, *s.conf, sim.NodeID(id), *o.conf)
		}
	}
	return nil
}

// number returns the index of c in known, adding c if it is new.
func (j *configurations) number(c *Configuration) int {
	i := slices.IndexFunc(j.known, c.equal)
	if i < 0 {
		i = len(j.known)
		j.known = append(j.known, c)
	}
	return i
}

func (j *configurations) intersect(a, b int) bool {
	k := [2]int{min(a, b), max(a, b)}
	ok, done := j.verified[k]
	if !done {
		if j.verified == nil {
			j.verified = map[[2]int]bool{}
		}
		ok = j.known[a].Intersects(*j.known[b])
		j.verified[k] = ok
	}
	return ok
}

// inForce reports whether a server's log has all committed entries.
func (j *configurations) inForce(s *configured) bool {
	// An entry that was compacted before it was observed matches any entry, even a stale one from a deposed leader.
	if last := j.decided.last(); last > s.node.committed && j.decided.at(last).Term == 0 {
		return false
	}
	s.held = j.decided.held(s.node, s.held, s.node.last)
	return s.held == j.decided.last()
}
