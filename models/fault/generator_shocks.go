package fault

import (
	"cmp"
	"iter"
	"strconv"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Shocks generates common-cause failures. Each group fails as a whole, according to its own independent alternating
// renewal process. With exponential distributions, this is the Marshall-Olkin model (A Multivariate Exponential
// Distribution, JASA 62, 1967), which has a failure rate for each subset of the nodes. A node's individual failures are
// a group with only that node.
type Shocks struct {
	Name   string // default: shocks
	Groups []Shock
}

// Shock is one common cause and the nodes that it affects.
type Shock struct {
	Nodes    []sim.NodeID
	Up, Down dist.Dist // time from the last repair to the next shock, and time to repair, in ns
	Kind     Kind      // the fault to inject; any kind but Stop; a partitioning kind cuts off the nodes as a group
	Degree   Degree    // the severity, for kinds that have one
	Hit      float64   // the independent probability that a shock hits each node; 0 means 1
}

// Validate reports every problem with the generator.
func (l Shocks) Validate(nodes int) error {
	p := problems{subject: "Shocks"}
	p.name(l.Name)
	if len(l.Groups) == 0 {
		p.add("Groups is empty, want at least 1")
	}
	for i, s := range l.Groups {
		q := problems{subject: "Shocks." + element("Groups", i)}
		if len(s.Nodes) == 0 {
			q.add("Nodes is empty, want at least 1")
		}
		q.nodes("Nodes", s.Nodes, nodes)
		q.time("Up", s.Up)
		q.time("Down", s.Down)
		q.kind(s.Kind, s.Degree, nodes)
		q.probability("Hit", s.Hit)
		p.errs = append(p.errs, q.errs...)
	}
	return p.err()
}

// Outages yields the common-cause failures of each group of nodes. A group's index keys its random streams, and goes
// into the names of its faults.
func (l Shocks) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for i, s := range l.Groups {
			g := group{
				streamKey:      uint64(i),
				tag:            "g" + strconv.Itoa(i),
				nodes:          s.Nodes,
				up:             s.Up,
				down:           s.Down,
				hitProbability: s.Hit,
				injection:      injection{kind: s.Kind, degree: s.Degree},
			}
			if !g.outages(w, yield) {
				return
			}
		}
	}
}

// label returns the generator's name, which keys its random streams.
func (l Shocks) label() string { return cmp.Or(l.Name, "shocks") }

// BetaFactor returns the shocks of the beta-factor model (Fleming 1975). Each node's time to failure has the
// distribution up. A fraction beta of its failures hit all nodes at once, and the rest hit it alone. To split the rate
// this way, up is scaled by 1/beta for common failures and by 1/(1-beta) for individual ones. beta must be between 0
// and 1, and 0 means independent failures.
func BetaFactor(nodes []sim.NodeID, beta float64, up, down dist.Dist) Shocks {
	var s Shocks
	if beta < 1 {
		for _, id := range nodes {
			s.Groups = append(s.Groups, Shock{Nodes: []sim.NodeID{id}, Up: withRateScaled(up, 1-beta), Down: down})
		}
	}
	if beta > 0 {
		s.Groups = append(s.Groups, Shock{Nodes: nodes, Up: withRateScaled(up, beta), Down: down})
	}
	return s
}

// withRateScaled scales a time to failure so that its rate is multiplied by share.
func withRateScaled(up dist.Dist, share float64) dist.Dist {
	if share == 1 {
		return up
	}
	return dist.Scaled{By: 1 / share, Of: up}
}

// group is a set of nodes that fail together.
type group struct {
	streamKey      uint64 // the key of its random streams
	tag            string
	nodes          []sim.NodeID
	up, down       dist.Dist
	hitProbability float64
	injection      injection
}

// outages yields the outages of a group of nodes that fail together: for each common-cause failure, the faults of the
// nodes that it hits. It returns false if yield returned false.
func (g group) outages(w Window, yield func(Outage) bool) bool {
	for period := range w.periods(g.up, g.down, g.streamKey) {
		targets := g.hitNodes(w, period.number)
		for _, act := range g.injection.onGroup(w, targets, failureTag(g.tag, period.number)) {
			if !yield(Outage{From: period.from, To: period.to, Action: act}) {
				return false
			}
		}
	}
	return true
}

// hitNodes returns the nodes that the k-th shock hits: each with probability g.hitProbability, where 0 means 1. Each
// node has its own random stream, so adding a node does not change which others are hit.
func (g group) hitNodes(w Window, k int) []sim.NodeID {
	if g.hitProbability == 0 || g.hitProbability == 1 {
		return g.nodes
	}
	var hit []sim.NodeID
	for _, id := range g.nodes {
		r := w.Rand(g.streamKey, forDetails, uint64(k), uint64(id))
		if r.Bool(g.hitProbability) {
			hit = append(hit, id)
		}
	}
	return hit
}

// noCause is the cause in the tags of a generator that has only one sequence of failures.
const noCause = ""

// failureTag returns a label for the k-th failure from a common cause, such as "g0.3".
func failureTag(cause string, k int) string {
	if cause == noCause {
		return strconv.Itoa(k)
	}
	return cause + "." + strconv.Itoa(k)
}
