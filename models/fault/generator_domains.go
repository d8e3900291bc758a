package fault

import (
	"cmp"
	"fmt"
	"iter"
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/internal/stats/fnv1a"
	"lightcone/models/dist"
	"lightcone/sim"
)

// Tree generates failures in a hierarchy of failure domains, such as regions, zones, racks and hosts. Each domain fails
// as a whole, with all nodes in it, according to its own independent alternating renewal process. A node is healthy
// while none of its domains has failed, so its long-run availability is the product of their Up / (Up + Down).
//
// Each domain's random streams are keyed by its path, so adding a node or a domain does not affect the others.
type Tree struct {
	Name   string   // default: domains
	Levels []Level  // from the largest to the smallest
	Places []string // each node's path of domains, separated by slashes, such as eu/a/r1/h1
}

// Nowhere is the place of a node that is in no domain.
const Nowhere = "~"

// Level is one level of failure domains.
type Level struct {
	Name string    // such as zone; the default is "level 1" and so on
	Up   dist.Dist // time from the last repair to the next failure, in ns; nil means that the level never fails
	Down dist.Dist // time to repair, in ns; nil if Up is nil

	// Kind is the fault to inject on the domain's nodes, and may be any kind but Stop. Isolate, Mute and Deafen cut the
	// nodes off as a group.
	Kind   Kind
	Degree Degree  // the severity, for kinds that have one
	Hit    float64 // the independent probability that a failure hits each node; 0 means 1
}

// Validate reports every problem with the levels and the places. A node's place is its path of failure domains, such as
// eu/a/r1, with one name for each level, or Nowhere.
func (l Tree) Validate(nodes int) error {
	p := problems{subject: "Tree"}
	p.name(l.Name)
	if len(l.Levels) == 0 {
		p.add("Levels is empty, want at least 1")
	}
	for i, v := range l.Levels {
		v.validate(&p, i, nodes)
	}
	if len(l.Places) != nodes {
		p.add("Places has %d places, want one for each node, %d", len(l.Places), nodes)
	}
	for i, place := range l.Places {
		names := strings.Split(place, "/")
		isValid := len(names) == len(l.Levels) && isPlainPlace(names)
		if place != Nowhere && !isValid {
			p.add("%s is %q, want %d names separated by /, without spaces, braces, # or ~", element("Places", i), place, len(l.Levels))
		}
	}
	return p.err()
}

// validate adds the problems of level i of a Tree to p. A level without the distributions Up and Down never fails.
func (v Level) validate(p *problems, i, nodes int) {
	q := problems{subject: p.subject + "." + element("Levels", i)}
	if (v.Up == nil) != (v.Down == nil) {
		q.add("Up is %v and Down %v, want both or neither", v.Up, v.Down)
	} else if v.Up != nil {
		q.time("Up", v.Up)
		q.time("Down", v.Down)
	}
	q.kind(v.Kind, v.Degree, nodes)
	q.probability("Hit", v.Hit)
	p.errs = append(p.errs, q.errs...)
}

// isPlainPlace reports whether each name on a domain's path can be part of a fault's name in a plan.
func isPlainPlace(names []string) bool {
	for _, n := range names {
		if n == "" || !actions.IsPlainName(n) || strings.Contains(n, "~") {
			return false
		}
	}
	return true
}

// Outages yields the failures of each failure domain, such as a zone or a rack, level by level. A domain's path keys its
// random streams, and goes into the names of its faults.
func (l Tree) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for i, level := range l.Levels {
			if level.Up == nil { // no time to failure, so the level never fails
				continue
			}
			for _, d := range l.Domains(i) {
				g := group{
					streamKey:      fnv1a.Sum(d.Place),
					tag:            d.Place,
					nodes:          d.Nodes,
					up:             level.Up,
					down:           level.Down,
					hitProbability: level.Hit,
					injection:      injection{kind: level.Kind, degree: level.Degree},
				}
				if !g.outages(w, yield) {
					return
				}
			}
		}
	}
}

// Domain is one failure domain and its nodes.
type Domain struct {
	Place string
	Nodes []sim.NodeID
}

// Domains returns the domains of a level, ordered by their first node. Level 0 has the largest domains.
func (l Tree) Domains(level int) []Domain {
	var list []Domain
	index := make(map[string]int)
	for i, place := range l.Places {
		if place == Nowhere {
			continue
		}
		path := strings.Join(strings.Split(place, "/")[:level+1], "/") // for the place eu/a/r1, level 1 gives eu/a
		k, ok := index[path]
		if !ok {
			k = len(list)
			index[path] = k
			list = append(list, Domain{Place: path})
		}
		list[k].Nodes = append(list[k].Nodes, sim.NodeID(i))
	}
	return list
}

// label returns the generator's name, which keys its random streams.
func (l Tree) label() string { return cmp.Or(l.Name, "domains") }

// Spread returns places that spread nodes as widely as possible. counts gives the number of domains per parent at each
// level, and each node in turn goes to the emptiest domain at each level. For example, Spread(5, 3, 2) has three zones
// of two hosts, and puts nodes 0 and 3 on different hosts in zone 0.
func Spread(nodes int, counts ...int) []string {
	return placesBy(nodes, counts, func(node, level int) int {
		// Write the node number in mixed radix, with level 0 as the least significant digit.
		for _, n := range counts[:level] {
			node /= n
		}
		return node % counts[level]
	})
}

// Pack returns places that put per nodes in each smallest domain before moving to the next, wrapping around when all
// are full. counts gives the number of domains per parent at each level.
func Pack(nodes, per int, counts ...int) []string {
	return placesBy(nodes, counts, func(node, level int) int {
		// Write the number of the node's smallest domain in mixed radix, with level 0 as the most significant digit.
		node /= per
		for _, n := range counts[level+1:] {
			node /= n
		}
		return node % counts[level]
	})
}

// Groups returns places for a single level of domains with the given sizes. Groups(3, 2) puts three nodes in the first
// domain and two in the second.
func Groups(sizes ...int) []string {
	var places []string
	for i, n := range sizes {
		for range n {
			places = append(places, fmt.Sprint(i))
		}
	}
	return places
}

// placesBy returns each node's path of domains, such as 0/1. The path has one number for each level in counts, and the
// function at gives that number.
func placesBy(nodes int, counts []int, at func(node, level int) int) []string {
	places := make([]string, nodes)
	names := make([]string, len(counts))
	for i := range places {
		for level := range counts {
			names[level] = fmt.Sprint(at(i, level))
		}
		places[i] = strings.Join(names, "/")
	}
	return places
}
