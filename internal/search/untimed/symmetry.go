package untimed

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// ErrAsymmetric reports that the nodes of Model.Symmetric are not interchangeable.
var ErrAsymmetric = errors.New("the nodes are not interchangeable")

// symmetry lets one state stand for all that differ from it by a permutation of some nodes.
//
// It never looks inside a process, whose masks and slices could name nodes in any way. Instead, the image of a node's
// state under a permutation is the state that the corresponding node reaches from the corresponding inputs. The images of
// the messages that it sends, and of the properties' memory, follow in the same way. The claim holds as long as the
// handlers and the properties do the same to all images, and nothing gets two images under one permutation.
//
// Images are listed by the index of the permutation in group.
type symmetry struct {
	table   *table
	checker *checker
	group   []permutation // the identity first
	product [][]int       // product[h][g] is the index of g followed by h
	nodes   []*local      // scratch
}

// permutation maps each node to its new name. Nil changes nothing.
type permutation []sim.NodeID

func (p permutation) of(id sim.NodeID) sim.NodeID {
	if id >= 0 && int(id) < len(p) {
		return p[id]
	}
	return id
}

func newSymmetry(c *checker) *symmetry {
	t := c.table
	y := &symmetry{table: t, checker: c, group: permutations(t.Config.Nodes, t.Symmetric)}
	for _, h := range y.group {
		var row []int
		for _, g := range y.group {
			both := slices.Clone(g)
			for i := range both {
				both[i] = h[g[i]]
			}
			row = append(row, slices.IndexFunc(y.group, func(p permutation) bool { return slices.Equal(p, both) }))
		}
		y.product = append(y.product, row)
	}
	for id, n := range t.nodes {
		for _, g := range y.group {
			n.unstarted.images = append(n.unstarted.images, t.nodes[g[id]].unstarted)
		}
	}
	first := c.monitors[0]
	first.images = slices.Repeat([]*monitor{first}, len(y.group))
	return y
}

// permutations returns all permutations of a world's nodes that move only the given ones.
func permutations(nodes int, moved []sim.NodeID) []permutation {
	if len(moved) == 0 {
		identity := make(permutation, nodes)
		for i := range identity {
			identity[i] = sim.NodeID(i)
		}
		return []permutation{identity}
	}
	var all []permutation
	for _, other := range moved {
		for _, p := range permutations(nodes, moved[1:]) {
			p[moved[0]], p[other] = p[other], p[moved[0]]
			all = append(all, p)
		}
	}
	return all
}

// hash returns the least hash of a state's images.
func (y *symmetry) hash(s *search, st *state) uint64 {
	least := uint64(math.MaxUint64)
	for g := range y.group {
		sum := st.monitor.images[g].hash
		for _, l := range st.nodes {
			sum += l.images[g].hash
		}
		for i, m := range st.net {
			sum += s.inPlace(m.images[g].hash, st, i)
		}
		least = min(least, sum)
	}
	return mix(least + uint64(st.spent))
}

// setImages records that orbit lists the images of its first element. It reports whether that agrees with what is known.
func setImages[T any](y *symmetry, orbit []*T, imagesOf func(*T) *[]*T) bool {
	if known := *imagesOf(orbit[0]); known != nil {
		return slices.Equal(known, orbit)
	}
	for g, x := range orbit {
		images := make([]*T, len(orbit))
		for h := range images {
			images[h] = orbit[y.product[h][g]]
		}
		if known := *imagesOf(x); known != nil && !slices.Equal(known, images) {
			return false
		}
		*imagesOf(x) = images
		y.table.bytes += 8 * int64(len(images))
	}
	return true
}

func imagesOfLocal(l *local) *[]*local       { return &l.images }
func imagesOfMessage(m *input) *[]*input     { return &m.images }
func imagesOfMonitor(m *monitor) *[]*monitor { return &m.images }

// compareOutcomes gives the images of an input to the images of a state, and records the images of the outcomes.
func (y *symmetry) compareOutcomes(l *local, in *input) {
	t := y.table
	if t.err != nil {
		return
	}
	outcomes := t.outcomesOf(t.lookup(l, in))
	l.mark(in, isSymmetric)
	for _, o := range outcomes {
		o.images = []*outcome{o}
	}
	for g := 1; g < len(y.group); g++ {
		if !y.match(l, in, outcomes, g) {
			y.refuse(t.handlerName(in)+" acts differently", g, y.hint(in))
			return
		}
	}
	for _, o := range outcomes {
		if o.to != nil && !y.recordImages(o) {
			t.fail(fmt.Errorf("%w: two runs in which %s gives the same result on %v give different results with the nodes permuted",
				ErrAsymmetric, t.handlerName(in), in.node))
			return
		}
	}
}

// match finds the image of each outcome under one permutation, and reports whether all have one.
func (y *symmetry) match(l *local, in *input, outcomes []*outcome, g int) bool {
	image := y.inputImage(l, in, g)
	if image == nil || image.counter != in.counter {
		return false
	}
	candidates := slices.Clone(y.table.outcomesOf(y.table.lookup(l.images[g], image)))
	if len(candidates) != len(outcomes) {
		return false
	}
	for _, o := range outcomes {
		i := slices.IndexFunc(candidates, func(c *outcome) bool { return y.canBeImage(o, c, g) })
		if i < 0 {
			return false
		}
		o.images = append(o.images, candidates[i])
		candidates = slices.Delete(candidates, i, i+1)
	}
	return true
}

// inputImage returns the image of an input to the state l, or nil if there is none.
func (y *symmetry) inputImage(l *local, in *input, g int) *input {
	image := l.images[g]
	n := &y.table.nodes[image.node]
	switch in.do {
	case Start:
		return n.start
	case Crash:
		return n.crash
	case Complete:
		return n.complete
	case Own:
		return image.own[0]
	case Deliver:
		return in.images[g]
	}
	// A tag may name a peer. If it has a NodeID that names none, then the same tag is the image.
	renamed := (&copier{rename: y.group[g]}).copy(in.value)
	for _, tag := range []uint64{y.table.prints.Of(renamed), in.valueHash} {
		for _, timer := range image.timers {
			if timer.valueHash == tag && timer.rank == in.rank {
				return timer
			}
		}
	}
	return nil
}

// canBeImage reports whether nothing that is known keeps c from being an image of o.
func (y *symmetry) canBeImage(o, c *outcome, g int) bool {
	if o.to == nil || c.to == nil {
		return o.to == c.to
	}
	isAlike := o.crashes() == c.crashes() && o.isComplete == c.isComplete && o.changed == c.changed &&
		len(o.sends) == len(c.sends) && len(o.notes) == len(c.notes) && haveSameShape(o.to, c.to)
	if !isAlike || o.to.images != nil && o.to.images[g] != c.to {
		return false
	}
	for i, m := range o.sends {
		image := y.sendImage(o, i, c, g)
		if image == nil || m.images != nil && m.images[g] != image {
			return false
		}
	}
	return true
}

// haveSameShape reports whether two states allow the same number of each kind of input.
func haveSameShape(a, b *local) bool {
	return a.isUp() == b.isUp() && len(a.own) == len(b.own) && len(a.timers) == len(b.timers) && len(a.flight) == len(b.flight)
}

// sendImage returns the message of c that corresponds to the i-th of o: the one in the same place on the corresponding
// link. It returns nil if there is none.
func (y *symmetry) sendImage(o *outcome, i int, c *outcome, g int) *input {
	receiver := o.sends[i].node
	ahead := 0
	for _, m := range o.sends[:i] {
		if m.node == receiver {
			ahead++
		}
	}
	for _, m := range c.sends {
		if m.node != y.group[g][receiver] {
			continue
		}
		if ahead == 0 {
			return m
		}
		ahead--
	}
	return nil
}

// recordImages sets the images of the state and the messages of an outcome, and reports whether they are consistent.
func (y *symmetry) recordImages(o *outcome) bool {
	states := make([]*local, len(y.group))
	for g, image := range o.images {
		states[g] = image.to
	}
	if !setImages(y, states, imagesOfLocal) {
		return false
	}
	for i := range o.sends {
		messages := make([]*input, len(y.group))
		for g, image := range o.images {
			messages[g] = y.sendImage(o, i, image, g)
		}
		if !setImages(y, messages, imagesOfMessage) {
			return false
		}
	}
	return true
}

// compareChecks checks the properties on the images of a state, in which they have passed with the given result. It adds
// the coverage properties that hold in an image.
func (y *symmetry) compareChecks(st *state, o *outcome, result *checked) {
	c := y.checker
	monitors := []*monitor{c.monitors[result.monitor]}
	for g := 1; g < len(y.group); g++ {
		y.nodes = append(y.nodes[:0], st.nodes...)
		for _, l := range st.nodes {
			y.nodes[y.group[g][l.node]] = l.images[g]
		}
		image := c.check(st.monitor.images[g], y.nodes, o.images[g])
		if image.fails {
			y.refuse(c.failed+" fails only", g, "")
			return
		}
		if image.ends != result.ends {
			y.refuse("a property that ends the run has another verdict", g, "")
			return
		}
		result.held |= image.held
		monitors = append(monitors, c.monitors[image.monitor])
	}
	if !setImages(y, monitors, imagesOfMonitor) {
		y.table.fail(fmt.Errorf("%w: two runs that leave the properties with the same memory do not do so with the nodes permuted", ErrAsymmetric))
	}
}

// refuse ends the search, because something differs under one permutation.
func (y *symmetry) refuse(what string, g int, hint string) {
	var changes []string
	for id, image := range y.group[g] {
		if sim.NodeID(id) != image {
			changes = append(changes, fmt.Sprintf("%v in place of %v", image, sim.NodeID(id)))
		}
	}
	y.table.fail(fmt.Errorf("%w: %s with %s%s", ErrAsymmetric, what, prose.And(changes), hint))
}

// hint returns a likely reason why a handler that looks symmetric is not.
func (y *symmetry) hint(in *input) string {
	switch {
	case y.table.FIFO && y.table.Crashes > 0:
		return "; with FIFO links, a crash inside a broadcast shows the order of its messages"
	case y.table.showsCrashPoints(in.node):
		return "; if the process changes between two sends, a property with AtCrashPoint sees their order"
	case in.do == Timeout && in.value != nil:
		return "; if the tag names a peer, its type must be sim.NodeID"
	}
	return ""
}
