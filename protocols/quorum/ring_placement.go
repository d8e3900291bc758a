package quorum

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// placement holds preference lists that put the replicas of a range into different sites, and within a site into different
// zones, as far as there are enough of those. A placement is immutable.
type placement struct {
	lists [][]sim.NodeID // by range; each list has all servers
}

// newPlacement returns the preference lists for servers that are assigned round robin to places, which are paths such
// as east/a. It returns nil if neighbors on the ring are already as far apart as they can be.
//
// There is one key range for each server, and its list begins with that server, as on the plain ring. Each further
// replica goes to the server whose site, and then whose zone, has the fewest replicas of the range. Among such servers
// it goes to the one with the fewest ranges, since the first server of a zone would otherwise get nearly all of them.
func newPlacement(servers, replicas int, places []string) *placement {
	t := newTopology(servers, places)
	if t.separatesNeighbors(replicas) {
		return nil
	}
	p := &placement{}
	load := make([]int, servers) // the ranges that a server stores besides its own
	for keyRange := range servers {
		chosen := []sim.NodeID{sim.NodeID(keyRange)}
		others := t.ringFrom(keyRange)[1:]
		for len(chosen) < replicas {
			best := slices.MinFunc(t.farthest(others, chosen), func(a, b sim.NodeID) int { return load[a] - load[b] })
			load[best]++
			chosen = append(chosen, best)
			others = slices.DeleteFunc(others, func(id sim.NodeID) bool { return id == best })
		}
		p.lists = append(p.lists, append(chosen, others...))
	}
	return p
}

// topology says where the servers are.
type topology struct {
	paths [][]string // by server: its site, its zone, and so on
	depth int        // the length of the longest path
}

// newTopology assigns the servers round robin to places, which are paths such as east/a.
func newTopology(servers int, places []string) topology {
	var t topology
	for id := range servers {
		path := strings.Split(places[id%len(places)], "/")
		t.paths = append(t.paths, path)
		t.depth = max(t.depth, len(path))
	}
	return t
}

// ringFrom returns all servers in the order of the ring, starting with first.
func (t topology) ringFrom(first int) (servers []sim.NodeID) {
	for i := range t.paths {
		servers = append(servers, sim.NodeID((first+i)%len(t.paths)))
	}
	return servers
}

// separatesNeighbors reports whether the plain ring already spreads every range's replicas as well as possible: each
// next server on the ring is among the farthest from the replicas before it.
func (t topology) separatesNeighbors(replicas int) bool {
	for keyRange := range t.paths {
		list := t.ringFrom(keyRange)
		for i := 1; i < replicas; i++ {
			if t.farthest(list[i:], list[:i])[0] != list[i] {
				return false
			}
		}
	}
	return true
}

// farthest returns the candidates that share their site, and then their zone, with the fewest chosen servers.
func (t topology) farthest(candidates, chosen []sim.NodeID) (best []sim.NodeID) {
	var fewest []int
	for _, id := range candidates {
		sharing := make([]int, t.depth) // how many chosen servers share the candidate's site, its zone, and so on
		for _, other := range chosen {
			for level := range sharedLevels(t.paths[id], t.paths[other]) {
				sharing[level]++
			}
		}
		if best == nil || slices.Compare(sharing, fewest) < 0 {
			best = nil
			fewest = sharing
		}
		if slices.Equal(sharing, fewest) {
			best = append(best, id)
		}
	}
	return best
}

// sharedLevels returns the length of the common prefix of two paths.
func sharedLevels(a, b []string) int {
	n := 0
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
