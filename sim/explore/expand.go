package explore

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// visit is a state, as one run reaches it.
type visit struct {
	parent *visit // nil before the start
	step   Step
	zone   zone
	left   Budget
	state  *state // nil once it is expanded, or covered by another visit of the same depth
}

// path returns the steps that lead to the visit.
func (v *visit) path() (steps []Step) {
	for ; v.parent != nil; v = v.parent {
		steps = append(steps, v.step)
	}
	slices.Reverse(steps)
	return steps
}

// kept is about how many bytes the visit of a state takes for good, and open how many more until it is expanded.
func (s *state) kept() int64 { return int64(300 + 9*len(s.zone.bound)) }
func (s *state) open() int64 {
	return int64(250 + 24*len(s.nodes) + 88*len(s.events) + 176*len(s.notes))
}

// maxExpansion bounds the bytes of the outcomes of one state: the choices of a step multiply.
const maxExpansion = 16 << 20

// expansion is all that can follow a visit.
type expansion struct {
	outcomes []outcome
	bytes    int64
	traits
	err error
}

// traits are what was noticed of a world on the way.
type traits uint8

const (
	readsClocks traits = 1 << iota
	draws
	goesOn // beyond the end of the run
	replayed
)

// expand makes every move from a visit, with all its choices.
func (m *model) expand(v *visit) (x expansion) {
	d, path := &driver{model: m}, v.path()
	defer d.close()
	if x.err = d.follow(path); x.err != nil {
		return x
	}
	if x.err = d.recognise(v.state, &x.traits); x.err != nil {
		return x
	}
	moves, cut := d.moves(v.state)
	if cut {
		x.traits |= goesOn
	}
	back := d.wayBack(path, &x.traits)
	for _, mv := range moves {
		if !x.try(d, v.state, mv, back) {
			continue
		}
		x.traits |= readsClocks
		if _, last := mv.zone.span(mv.time); last > mv.At && last <= endOfTime {
			mv.At = last
			x.try(d, v.state, mv, back)
		}
	}
	return x
}

// try makes a move with all its choices, and reports whether its instant matters.
func (x *expansion) try(d *driver, from *state, mv move, back func() error) (timed bool) {
	for x.err == nil && x.bytes <= maxExpansion {
		if x.err = back(); x.err != nil {
			break
		}
		o := d.play(from, mv)
		x.outcomes, timed = append(x.outcomes, o), timed || d.timed()
		if o.state == nil {
			break // the search ends here
		}
		x.bytes += o.state.kept() + o.state.open()
		if mv.Choices = d.otherwise(); mv.Choices == nil {
			break
		}
	}
	return timed
}

// recognise checks that the nodes of the driver's world are those of a state.
func (d *driver) recognise(s *state, t *traits) error {
	if s.depth < 0 {
		return nil
	}
	for i, n := range s.nodes {
		id := sim.NodeID(i)
		if print, _ := d.world.Steer().Fingerprint(id); print != n.print {
			return fmt.Errorf("%w: the same %d steps left %v (%T) in two states, want a deterministic process that shares no memory, with its Clone or otherwise",
				ErrDiverged, s.depth, id, d.world.View().Process(id))
		}
		if d.world.Steer().Drew(id) {
			*t |= draws
		}
	}
	return nil
}

// wayBack returns what gives the driver a world in the state that its world is in now, at the end of a path.
func (d *driver) wayBack(path []Step, t *traits) func() error {
	base, left, forks, untouched := d.world, d.left, d.forkable, true
	return func() error {
		if base == nil {
			return nil
		}
		if forks {
			if w, err := base.Fork(d); err == nil {
				d.world, d.left, untouched = w, left, false
				return nil
			}
		}
		forks = false
		*t |= replayed
		if untouched {
			untouched = false
			return nil
		}
		return d.follow(path)
	}
}
