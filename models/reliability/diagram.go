package reliability

import (
	"errors"
	"fmt"
	"math"
	"strconv"
)

// Part is a basic component of a diagram. It is up or down independently of all others. Times are in hours.
type Part struct {
	Name string
	Q    float64 // the probability of being down
	// MTTF and MTTR are the mean times to failure and to repair, or both 0 if unknown. If they are set, Q is MTTR /
	// (MTTF + MTTR) and may be left 0. MTTR is +Inf for a component that is never repaired, whose Q is therefore 1.
	MTTF, MTTR float64

	standby *standby // set if the component is a standby group; MTTF is then its mean life, which is not exponential
}

// Unrepaired reports whether the component stays down once it fails.
func (p Part) Unrepaired() bool { return math.IsInf(p.MTTR, 1) }

// settled returns p with its unavailability Q computed from its MTTF and MTTR, if it has them.
func (p Part) settled() Part {
	switch {
	case p.MTTF > 0 && p.Unrepaired():
		p.Q = 1
	case p.MTTF > 0:
		p.Q = p.MTTR / (p.MTTF + p.MTTR)
	}
	return p
}

// Frequency returns the component's failures per hour, or NaN if unknown. It is 0 for a component that is always up or
// always down.
func (p Part) Frequency() float64 {
	switch {
	case p.MTTF > 0:
		return 1 / (p.MTTF + p.MTTR)
	case p.Q == 0 || p.Q == 1:
		return 0
	}
	return math.NaN()
}

// Validate reports all invalid fields.
func (p Part) Validate() error {
	var errs []error
	wrong := func(field string, got float64, want string) {
		errs = append(errs, fmt.Errorf("reliability: Part %q: %s is %v, want %s", p.Name, field, got, want))
	}
	if !(p.Q >= 0 && p.Q <= 1) {
		wrong("Q", p.Q, "a probability from 0 to 1")
	}
	if !(p.MTTF >= 0 && p.MTTF <= math.MaxFloat64/2) || p.MTTF == 0 && p.MTTR != 0 {
		wrong("MTTF", p.MTTF, "hours, more than 0")
	}
	if !(p.MTTR >= 0 && p.MTTR <= math.MaxFloat64/2 || p.Unrepaired()) {
		wrong("MTTR", p.MTTR, "hours, at least 0, or +Inf for a component that is never repaired")
	}
	if q := p.settled().Q; len(errs) == 0 && p.MTTF > 0 && p.Q != 0 && math.Abs(p.Q-q) > 1e-9*q {
		wrong("Q", p.Q, fmt.Sprintf("%v, the value implied by MTTF and MTTR", q))
	}
	if l := p.life(); l != nil && (p.MTTF != l.mean || !p.Unrepaired()) {
		errs = append(errs, fmt.Errorf("reliability: Part %q: the mean times of a standby group were changed, want those of its units", p.Name))
	}
	return errors.Join(errs...)
}

// Diagram is a reliability block diagram, which determines whether a system is up from the states of its components.
// The same component may occur in several places. Diagrams are immutable. Without Not and Xor they are monotone, which
// means that a component failure never brings the system up.
type Diagram struct {
	root   *node
	blocks []*node  // every block once, children before parents
	kids   [][]int  // each block's children, as indices into blocks
	parts  []Part   // in left-to-right order
	unused []string // names that the text defines but the system does not use
	err    error
}

// op is the kind of a block.
type op uint8

const (
	opPart op = iota
	opSeries
	opParallel
	opKofN
	opVote
	opGrid
	opNetwork
	opSeparated
	opNot
	opXor // works if an odd number of its blocks work
)

// node is a block of a diagram.
type node struct {
	op      op
	name    string // may be empty
	part    Part
	kids    []*node
	need    int   // opKofN, opVote: the required count or total weight
	weights []int // opVote
	rows    int   // opGrid: kids are in row-major order
	graph   *graph
	err     error // validation error
}

// Leaf returns a diagram with one component. Two calls create two components, while one diagram used twice is a single
// component.
func Leaf(p Part) *Diagram {
	return newDiagram(&node{op: opPart, name: p.Name, part: p.settled(), err: p.Validate()})
}

// Available returns a component with availability a. It reads a as its shortest decimal form, so 0.999 gives an
// unavailability of 0.001 rather than 0.0010000000000000009.
func Available(name string, a float64) *Diagram {
	_, q, ok := probability(token{digits: strconv.FormatFloat(a, 'g', -1, 64)}, false)
	if !ok {
		q = 1 - a // Validate reports it
	}
	return Leaf(Part{Name: name, Q: q})
}

// Unavailable returns a component with unavailability q.
func Unavailable(name string, q float64) *Diagram { return Leaf(Part{Name: name, Q: q}) }

// Repaired returns a component with the given mean times to failure and to repair, in hours.
func Repaired(name string, mttf, mttr float64) *Diagram {
	d := Leaf(Part{Name: name, MTTF: mttf, MTTR: mttr})
	if mttf == 0 {
		d.err = errors.Join(fmt.Errorf("reliability: Part %q: MTTF is 0, want hours, more than 0", name))
	}
	return d
}

// Copies returns n independent copies of component p, named after p with the suffixes .1, .2 and so on.
func Copies(n int, p Part) []*Diagram {
	list := make([]*Diagram, max(n, 0))
	for i := range list {
		c := p
		if p.Name != "" {
			c.Name = p.Name + "." + strconv.Itoa(i+1)
		}
		list[i] = Leaf(c)
	}
	return list
}

// Series returns a block that works if all of its blocks work.
func Series(blocks ...*Diagram) *Diagram { return compose(&node{op: opSeries}, "Series", blocks) }

// Parallel returns a block that works if at least one of its blocks works.
func Parallel(blocks ...*Diagram) *Diagram { return compose(&node{op: opParallel}, "Parallel", blocks) }

// KofN returns a block that works if at least k of its blocks work.
func KofN(k int, blocks ...*Diagram) *Diagram {
	n := &node{op: opKofN, need: k}
	if k < 1 || k > len(blocks) {
		n.err = fmt.Errorf("reliability: KofN: k is %d, want 1 to %d", k, len(blocks))
	}
	return compose(n, "KofN", blocks)
}

// Majority returns a block that works if more than half of its blocks work.
func Majority(blocks ...*Diagram) *Diagram { return KofN(len(blocks)/2+1, blocks...) }

// Vote returns a block that works if the weights of its working blocks sum to at least threshold.
func Vote(threshold int, weights []int, blocks ...*Diagram) *Diagram {
	n := &node{op: opVote, need: threshold, weights: append([]int(nil), weights...)}
	var errs []error
	if len(weights) != len(blocks) {
		errs = append(errs, fmt.Errorf("reliability: Vote: %d weights, want %d, one for each block", len(weights), len(blocks)))
	}
	total := 0
	for i, w := range weights {
		if w < 1 || w > maxWeight {
			errs = append(errs, fmt.Errorf("reliability: Vote: weight %d is %d, want 1 to %d", i+1, w, maxWeight))
		}
		total += w
	}
	if threshold < 1 || threshold > total {
		errs = append(errs, fmt.Errorf("reliability: Vote: threshold is %d, want 1 to %d, the sum of the weights", threshold, total))
	}
	n.err = errors.Join(errs...)
	return compose(n, "Vote", blocks)
}

// Not returns a block that works if the given block does not. Minimal cut sets, FirstFailure and Mission require a
// monotone diagram; everything else also works with Not.
func Not(block *Diagram) *Diagram { return compose(&node{op: opNot}, "Not", []*Diagram{block}) }

// Xor returns a block that works if an odd number of its blocks work: with two blocks, exactly one.
func Xor(blocks ...*Diagram) *Diagram { return compose(&node{op: opXor}, "Xor", blocks) }

// Named returns the block with a name, which appears in the text form. For a single component it sets Part.Name.
func (d *Diagram) Named(name string) *Diagram {
	if d.root.op == opPart {
		p := d.root.part
		p.Name = name
		return Leaf(p)
	}
	n := *d.root
	n.name = name
	return newDiagram(&n)
}

// compose returns the diagram of block n with the given children.
func compose(n *node, kind string, blocks []*Diagram) *Diagram {
	if len(blocks) == 0 {
		n.err = errors.Join(n.err, fmt.Errorf("reliability: %s: no blocks, want at least 1", kind))
	}
	for i, b := range blocks {
		if b == nil {
			n.err = errors.Join(n.err, fmt.Errorf("reliability: %s: block %d is nil, want a diagram", kind, i+1))
			continue
		}
		n.kids = append(n.kids, b.root)
	}
	return newDiagram(n)
}

// Limits on a diagram, however it is built.
const (
	maxBlocks = 1 << 14
	maxDepth  = 1 << 10
	maxWeight = 1 << 20
)

// newDiagram lays out the blocks under root.
func newDiagram(root *node) *Diagram {
	d := &Diagram{root: root}
	var errs []error
	if !d.lay(root, 1, map[*node]int{}, &errs) {
		errs = append(errs, fmt.Errorf("reliability: a diagram has more than %d blocks or is nested more than %d deep, which exceeds the limit", maxBlocks, maxDepth))
	}
	errs = append(errs, d.nameParts()...)
	d.err = errors.Join(errs...)
	return d
}

// lay appends n and its descendants to d.blocks without duplicates, and records their positions in index. It returns false
// if the diagram exceeds the size limits.
func (d *Diagram) lay(n *node, depth int, index map[*node]int, errs *[]error) bool {
	if _, done := index[n]; done {
		return true
	}
	if depth > maxDepth || len(d.blocks) >= maxBlocks {
		return false
	}
	kids := make([]int, len(n.kids))
	for i, k := range n.kids {
		if !d.lay(k, depth+1, index, errs) {
			return false
		}
		kids[i] = index[k]
	}
	if n.err != nil {
		*errs = append(*errs, n.err)
	}
	if n.op == opPart {
		d.parts = append(d.parts, n.part)
	}
	index[n] = len(d.blocks)
	d.blocks, d.kids = append(d.blocks, n), append(d.kids, kids)
	return true
}

// nameParts names unnamed components part1, part2 and so on, and reports duplicate names.
func (d *Diagram) nameParts() (errs []error) {
	seen := map[string]bool{}
	for _, n := range d.blocks {
		if n.name == "" {
			continue
		}
		if seen[n.name] {
			errs = append(errs, fmt.Errorf("reliability: two components or blocks are named %q, want unique names", n.name))
		}
		seen[n.name] = true
	}
	for _, p := range d.parts {
		g, _ := p.Standby()
		for _, unit := range g.Units {
			seen[unit.Name] = true
		}
	}
	last := map[string]int{}
	for i := range d.parts {
		p := &d.parts[i]
		stem := "part"
		if p.standby != nil {
			stem = "standby"
		}
		for p.Name == "" {
			last[stem]++
			if name := stem + strconv.Itoa(last[stem]); !seen[name] {
				p.Name = name
			}
		}
	}
	return errs
}

// Validate reports all problems with the diagram. A diagram returned by Parse is always valid.
func (d *Diagram) Validate() error { return d.err }

// Parts returns the distinct components, in the order of the text. Unnamed ones are called part1, part2 and so on.
// A standby group is one component, and is called standby1 and so on if it has no name.
func (d *Diagram) Parts() []Part { return append([]Part(nil), d.parts...) }

// Unused returns the names that the text defines but the system does not use.
func (d *Diagram) Unused() []string { return append([]string(nil), d.unused...) }

// Works reports whether the system works, given the state of each component in the order of Parts.
func (d *Diagram) Works(up []bool) bool {
	if len(up) != len(d.parts) {
		panic(fmt.Sprintf("reliability: Works: got %d components, want %d", len(up), len(d.parts)))
	}
	var small [128]bool
	works := small[:]
	if len(d.blocks) > len(small) {
		works = make([]bool, len(d.blocks))
	}
	part := 0
	for i, n := range d.blocks {
		if n.op == opPart {
			works[i] = up[part]
			part++
		} else {
			works[i] = d.blockWorks(i, works)
		}
	}
	return works[len(d.blocks)-1]
}

// blockWorks reports whether a block with children works, given the state of each block.
func (d *Diagram) blockWorks(i int, works []bool) bool {
	switch d.blocks[i].op {
	case opSeries:
		return !anyIs(false, works, d.kids[i])
	case opParallel:
		return anyIs(true, works, d.kids[i])
	}
	return d.blocks[i].works(func(kid int) bool { return works[d.kids[i][kid]] })
}

// anyIs reports whether some child is in the given state.
func anyIs(up bool, works []bool, kids []int) bool {
	for _, k := range kids {
		if works[k] == up {
			return true
		}
	}
	return false
}

// works reports whether a block works, given which of its children do.
func (n *node) works(up func(kid int) bool) bool {
	switch n.op {
	case opGrid:
		return gridWorks(n, up)
	case opNetwork:
		return n.graph.connects(up)
	case opSeparated:
		return !n.graph.connects(func(i int) bool { return !up(i) })
	case opNot:
		return !up(0)
	case opXor:
		odd := false
		for i := range n.kids {
			odd = odd != up(i)
		}
		return odd
	}
	sum := 0
	for i := range n.kids {
		if up(i) {
			sum += n.weight(i)
		}
	}
	return sum >= n.threshold()
}

// threshold returns the total weight of working children that the block needs.
func (n *node) threshold() int {
	switch n.op {
	case opSeries:
		return len(n.kids)
	case opParallel:
		return 1
	}
	return n.need
}

func (n *node) weight(i int) int {
	if n.op == opVote {
		return n.weights[i]
	}
	return 1
}
