package explore

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// visit is one arrival at a state, along a particular path.
type visit struct {
	parent *visit // nil before the start
	step   Step
	zone   zone
	left   Budget
	state  *state // nil once it is expanded, or covered by another visit at the same depth
	vertex int    // in search.waiting, or notWaiting
}

// path returns the steps that lead to the visit.
func (v *visit) path() (steps []Step) {
	for ; v.parent != nil; v = v.parent {
		steps = append(steps, v.step)
	}
	slices.Reverse(steps)
	return steps
}

// kept estimates the memory, in bytes, that a visit to the state holds until the search ends. open estimates the
// additional memory that the visit holds until it is expanded.
func (s *state) kept() int64 { return int64(300 + 9*len(s.zone.bound)) }
func (s *state) open() int64 {
	return int64(250 + 24*len(s.nodes) + 88*len(s.events) + 176*len(s.notes))
}

// maxExpansion limits the bytes used by one state's successors, whose number is exponential in the choices of a step.
const maxExpansion = 16 << 20

// expansion holds all successors of a visit.
type expansion struct {
	outcomes []outcome
	bytes    int64

	reservations
	traits
	err error
}

// reservations holds the properties whose verdicts need more than the absence of a failure.
type reservations struct {
	// These are about the liveness properties, in the states in which a run can end.
	heldAtEnd    set // it holds there
	cutShort     set // it does not hold when the time runs out
	needsRestart set // it does not hold while a node is down, and nothing else can happen
	unsettled    set // its check could not decide

	// These properties read what is no part of a state.
	sharing  set // View.Shared, which may hold a history
	counting set // a counter of the run
}

func (r *reservations) add(other reservations) {
	r.heldAtEnd |= other.heldAtEnd
	r.cutShort |= other.cutShort
	r.needsRestart |= other.needsRestart
	r.unsettled |= other.unsettled
	r.sharing |= other.sharing
	r.counting |= other.counting
}

// traits are flags for what the search has seen the simulated system do, such as read a clock or draw a random number.
type traits uint8

const (
	readsClocks traits = 1 << iota
	draws
	goesOn // some event lies beyond the end of the run
	replayed
	givesUp // the check of an invariant could not decide
	ends    // some run ends, which is when liveness is checked
)

// expand tries every move from a visit, with every combination of choices.
func (m *model) expand(v *visit) (x expansion) {
	d, path := &driver{model: m}, v.path()
	defer d.close()
	defer func() {
		x.reservations.add(d.reservations)
		if d.gaveUp {
			x.traits |= givesUp
		}
	}()
	x.err = d.follow(path)
	if x.err != nil {
		return x
	}
	x.err = d.recognize(v.state, &x.traits)
	if x.err != nil {
		return x
	}
	moves, cut := d.moves(v.state)
	if cut {
		x.traits |= goesOn
	}
	x.checkEnd(d, v.state, cut)
	back := d.restorer(path, &x.traits)
	for _, mv := range moves {
		if !x.try(d, v.state, mv, back) {
			continue
		}
		x.traits |= readsClocks
		if last := mv.latest(); last > mv.At {
			mv.At = last
			x.try(d, v.state, mv, back)
		}
	}
	return x
}

// checkEnd notes the engine's verdicts on liveness, if a run can end in the driver's state s. cut says that its time can run out.
func (x *expansion) checkEnd(d *driver, s *state, cut bool) {
	hasEnded := s.held&d.ending != 0
	isQuiescent := s.depth >= 0 && len(s.events) == 0 && s.paused == 0
	if d.eventually == 0 || !cut && !isQuiescent && !hasEnded {
		return
	}
	x.traits |= ends
	if hasEnded {
		return
	}
	var awaited set
	for i, p := range d.world.Result().Properties {
		if p.Mode == sim.Eventually && p.Verdict != sim.Pass {
			awaited |= 1 << i
		}
	}
	x.heldAtEnd = d.eventually &^ awaited
	switch {
	case cut:
		x.cutShort = awaited
	case s.down != 0:
		x.needsRestart = awaited
	default: // a violation would have ended the search
		x.unsettled = awaited
	}
}

// try executes the step mv once for each combination of its nondeterministic choices, and reports whether its exact
// time matters.
func (x *expansion) try(d *driver, from *state, mv move, back func() error) (timed bool) {
	for x.err == nil && x.bytes <= maxExpansion {
		x.err = back()
		if x.err != nil {
			break
		}
		o := d.play(from, mv)
		x.outcomes, timed = append(x.outcomes, o), timed || d.timed()
		if o.state == nil {
			break // the search ends here
		}
		x.bytes += o.state.kept() + o.state.open()
		mv.Choices = d.otherwise()
		if mv.Choices == nil {
			break
		}
	}
	return timed
}

// recognize checks that replaying a path has reproduced the state s, by comparing the nodes' fingerprints.
func (d *driver) recognize(s *state, t *traits) error {
	if s.depth < 0 {
		return nil
	}
	for i, n := range s.nodes {
		id := sim.NodeID(i)
		if print, _ := d.world.Steer().Fingerprint(id); print != n.print {
			return fmt.Errorf("%w: the same %d steps left %v (%T) in two different states; the process must be deterministic and share no memory, including with its Clone",
				ErrDiverged, s.depth, id, d.world.View().Process(id))
		}
		if d.world.Steer().Drew(id) {
			*t |= draws
		}
	}
	return nil
}

// restorer returns a function that restores the driver's world to its current state, which is at the end of path.
func (d *driver) restorer(path []Step, t *traits) func() error {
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
