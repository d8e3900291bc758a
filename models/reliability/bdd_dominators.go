package reliability

// dominators tells where the paths from the root of a BDD meet. A node dominates another if every path from the root to
// the other passes through it. The entries of the root, the terminals and whatever the root does not reach are 0.
type dominators struct {
	ofNode  []int32 // the nearest other node that dominates a node
	ofLevel []int32 // the nearest node that dominates all nodes of a level, which may be one of them
	root    int32
	steps   int // past maxDominatorSteps, the root stands in for any nearer dominator
}

const maxDominatorSteps = 1 << 22

func (c *decisions) dominators() *dominators {
	d := &dominators{ofNode: make([]int32, len(c.nodes)), ofLevel: make([]int32, len(c.parts)), root: c.root}
	lastParent := make([]int32, len(d.ofNode))
	lastOfLevel := make([]int32, len(d.ofLevel))
	for i := c.root; i > isUp; i-- {
		if i != c.root && d.ofNode[i] == 0 {
			continue
		}
		n := c.nodes[i]
		d.include(i, &d.ofLevel[n.level], &lastOfLevel[n.level])
		for _, child := range [2]int32{n.down, n.up} {
			if child > isUp {
				d.include(i, &d.ofNode[child], &lastParent[child])
			}
		}
	}
	return d
}

// include adds a node to a set of nodes, and updates the set's common dominator. It compares the node with the one that
// was added last, which is usually near, whereas the common dominator may be a whole series of components away.
func (d *dominators) include(node int32, common, last *int32) {
	a, b := node, *last
	for b != 0 && a != b {
		d.steps++
		switch {
		case d.steps > maxDominatorSteps:
			a, b = d.root, d.root
		case a < b:
			a = d.ofNode[a]
		default:
			b = d.ofNode[b]
		}
	}
	*common = max(*common, a) // a dominator has a greater index than the nodes below it
	*last = node
}
