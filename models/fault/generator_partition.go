package fault

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Shape is how a partition divides the nodes.
type Shape uint8

const (
	Halves Shape = iota // two groups, as equal in size as possible
	Split               // two groups of any sizes
	One                 // one node and the rest
	OneWay              // one node that either cannot send to the others or cannot receive from them
	Bridge              // two halves, and one node that can reach both; needs at least 3 nodes
)

var shapeNames = [...]string{"halves", "split", "one", "one-way", "bridge"}

func (s Shape) String() string {
	if int(s) < len(shapeNames) {
		return shapeNames[s]
	}
	return fmt.Sprintf("shape(%d)", uint8(s))
}

// ParseShape returns the shape with the given name.
func ParseShape(name string) (Shape, bool) {
	i := slices.Index(shapeNames[:], name)
	return Shape(max(i, 0)), i >= 0
}

// minNodes returns the minimum number of nodes for a shape.
func (s Shape) minNodes() int {
	if s == Bridge {
		return 3
	}
	return 2
}

// Partitions partitions the network from time to time, as an alternating renewal process. Each partition has a random
// shape and random sides.
type Partitions struct {
	Name   string    // default: partition
	Shapes []Shape   // sampled uniformly; repeat a shape to give it more weight; empty means Halves
	Up     dist.Dist // time from one heal to the next cut, in ns
	Down   dist.Dist // time from a cut to its heal, in ns
}

// Validate reports every problem with the generator.
func (l Partitions) Validate(nodes int) error {
	p := problems{subject: "Partitions"}
	p.name(l.Name)
	for i, s := range l.shapes() {
		if isUnknown := s > Bridge; isUnknown {
			p.add("Shapes[%d] is %v, want halves, split, one, one-way or bridge", i, s)
		} else if nodes < s.minNodes() {
			p.add("Shapes[%d] is %v with %d nodes, want at least %d", i, s, nodes, s.minNodes())
		}
	}
	p.time("Up", l.Up)
	p.time("Down", l.Down)
	return p.err()
}

// Outages yields the partitions that start in the window w, in time order. Each has a random shape, random sides, and
// its own name, by which it is healed.
func (l Partitions) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		shapes := l.shapes()
		for period := range w.periods(l.Up, l.Down, allNodes) {
			r := w.Rand(allNodes, forDetails, uint64(period.number))
			shape := shapes[r.IntN(len(shapes))]
			cut := shape.cut(w.shuffled(period.number), &r)
			cut.Name = w.faultName(sim.Nobody, period.number)
			if !yield(Outage{From: period.from, To: period.to, Action: cut}) {
				return
			}
		}
	}
}

// label returns the generator's name, which keys its random streams.
func (l Partitions) label() string { return cmp.Or(l.Name, "partition") }

// shapes returns the shapes to sample from, which are Halves by default.
func (l Partitions) shapes() []Shape {
	if len(l.Shapes) == 0 {
		return []Shape{Halves}
	}
	return l.Shapes
}

// shuffled returns the nodes in random order for the k-th partition. Each node samples its own sort key, so adding or
// removing a node keeps the order of the others.
func (w Window) shuffled(k int) []sim.NodeID {
	ids := allBut(w.Nodes)
	sortKeys := make([]uint64, len(ids))
	for i := range sortKeys {
		r := w.Rand(allNodes, forDetails, uint64(k), uint64(i))
		sortKeys[i] = r.Uint64()
	}
	slices.SortStableFunc(ids, func(a, b sim.NodeID) int { return cmp.Compare(sortKeys[a], sortKeys[b]) })
	return ids
}

// cut returns a partition of this shape, given the nodes in random order.
func (s Shape) cut(order []sim.NodeID, r *sim.Rand) sim.Cut {
	n := len(order)
	switch s {
	case Split: // two groups of any sizes
		return cutAfter(order, 1+r.IntN(n-1))
	case One:
		return cutAfter(order, 1)
	case OneWay: // one node either cannot send or cannot receive
		cut := cutAfter(order, 1)
		cut.OneWay = true
		if r.Bool(0.5) {
			cut.From, cut.To = cut.To, cut.From
		}
		return cut
	case Bridge:
		return cutAfter(order[1:], (n-1)/2) // order[0] is on neither side, so it reaches both
	default: // Halves
		return cutAfter(order, n/2)
	}
}

// cutAfter cuts the first m nodes from the rest.
func cutAfter(order []sim.NodeID, m int) sim.Cut {
	return sim.Cut{From: slices.Sorted(slices.Values(order[:m])), To: slices.Sorted(slices.Values(order[m:]))}
}

// Flapping repeatedly makes and heals the same cut, as a failing cable or switch does. It is an alternating renewal
// process.
type Flapping struct {
	Name     string // default: flapping
	From, To []sim.NodeID
	OneWay   bool      // lose only messages from From to To
	Up       dist.Dist // time from a heal to the next cut, in ns
	Down     dist.Dist // time from a cut to its heal, in ns
}

// Validate reports every problem with the generator.
func (l Flapping) Validate(nodes int) error {
	p := problems{subject: "Flapping"}
	p.name(l.Name)
	p.sides(sim.Cut{From: l.From, To: l.To}, nodes)
	p.time("Up", l.Up)
	p.time("Down", l.Down)
	return p.err()
}

// Outages yields each occurrence of the cut in the window w. Each has its own name, by which it is healed.
func (l Flapping) Outages(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		for period := range w.periods(l.Up, l.Down, allNodes) {
			cut := sim.Cut{Name: w.faultName(sim.Nobody, period.number), From: l.From, To: l.To, OneWay: l.OneWay}
			if !yield(Outage{From: period.from, To: period.to, Action: cut}) {
				return
			}
		}
	}
}

// label returns the generator's name, which keys its random streams.
func (l Flapping) label() string { return cmp.Or(l.Name, "flapping") }
