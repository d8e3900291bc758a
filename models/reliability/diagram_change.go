package reliability

import "math"

// Given returns the diagram with one component, an index into Parts, fixed as up or down. By pivotal decomposition, U =
// Q U(down) + (1 - Q) U(up), where U is the system's unavailability and Q is the component's.
func (d *Diagram) Given(part int, up bool) *Diagram {
	p := Part{Name: d.parts[part].Name, Q: 1}
	if up {
		p.Q = 0
	}
	return d.With(part, p)
}

// With returns the diagram with one component, an index into Parts, replaced by p.
func (d *Diagram) With(part int, p Part) *Diagram {
	leaf := -1
	return d.rebuild(func(n *node) {
		if n.op != opPart {
			return
		}
		leaf++
		if leaf == part {
			n.part, n.name, n.err = p.settled(), p.Name, p.Validate()
		}
	})
}

// Dual returns the dual diagram, which is down exactly when d is up with every component inverted. Series becomes
// parallel, k of n becomes n-k+1 of n, and each component's unavailability becomes its availability.
func (d *Diagram) Dual() *Diagram {
	return d.rebuild(func(n *node) {
		switch n.op {
		case opPart:
			n.part.Q = 1 - n.part.Q
			n.part.MTTF, n.part.MTTR = n.part.MTTR, n.part.MTTF
			if n.part.MTTF == 0 || math.IsInf(n.part.MTTF, 1) {
				n.part = Part{Name: n.part.Name, Q: n.part.Q}
			}
		case opSeries:
			n.op = opParallel
		case opParallel:
			n.op = opSeries
		case opKofN:
			n.need = len(n.kids) - n.need + 1
		case opVote:
			total := 0
			for _, w := range n.weights {
				total += w
			}
			n.need = total - n.need + 1
		case opNetwork:
			n.op = opSeparated
		case opSeparated:
			n.op = opNetwork
		case opGrid:
			n.dualGrid()
		case opXor:
			if len(n.kids)%2 == 0 {
				odd := *n
				odd.name = ""
				n.op, n.kids = opNot, []*node{&odd}
			}
		}
	})
}

// dualGrid converts a grid to its dual, which works if some row works entirely or every row has a working block.
func (n *node) dualGrid() {
	cols := len(n.kids) / n.rows
	some, full := &node{op: opSeries}, &node{op: opParallel}
	for r := range n.rows {
		row := n.kids[r*cols : (r+1)*cols]
		some.kids = append(some.kids, &node{op: opParallel, kids: row})
		full.kids = append(full.kids, &node{op: opSeries, kids: row})
	}
	n.op, n.kids = opParallel, []*node{full, some}
}

// rebuild returns a copy of the diagram after calling change on every block, children first.
func (d *Diagram) rebuild(change func(*node)) *Diagram {
	copies := make([]*node, len(d.blocks))
	for i, old := range d.blocks {
		n := *old
		n.kids = make([]*node, len(old.kids))
		for j, k := range d.kids[i] {
			n.kids[j] = copies[k]
		}
		copies[i] = &n
		change(&n)
	}
	if len(copies) == 0 {
		return d
	}
	return newDiagram(copies[len(copies)-1])
}

// Monotone reports whether a component failure can never bring the system up. That holds for every diagram without Not
// and Xor, and for some with them.
func (d *Diagram) Monotone() (bool, error) {
	c, err := d.compile(maxNodes)
	if err != nil {
		return false, err
	}
	return c.isMonotone(), nil
}

// reached reports which nodes are reachable from the root.
func (c *decisions) reached() []bool {
	reached := make([]bool, len(c.nodes))
	reached[c.root] = true
	for i := len(c.nodes) - 1; i > int(isUp); i-- {
		if reached[i] {
			reached[c.nodes[i].down], reached[c.nodes[i].up] = true, true
		}
	}
	return reached
}

// Irrelevant returns the components that the system does not depend on, as indices into Parts.
func (d *Diagram) Irrelevant() ([]int, error) {
	c, err := d.compileInFull(maxNodes)
	if err != nil {
		return nil, err
	}
	matters := make([]bool, len(c.parts))
	for i, reached := range c.reached() {
		if reached && i > int(isUp) {
			matters[c.part[c.nodes[i].level]] = true
		}
	}
	var list []int
	for i, m := range matters {
		if !m {
			list = append(list, i)
		}
	}
	return list, nil
}
