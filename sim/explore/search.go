package explore

import (
	"slices"

	"lightcone/sim"
)

// Search explores the states of a world until it finds a violation, reaches a bound, or runs out of states. It ignores
// the Config's Observers, Limits, Meanwhile and Replay. An error means that the search could not start.
func Search(cfg sim.Config, o Options) (*Result, error) {
	m, err := newModel(cfg, o)
	if err != nil {
		return nil, err
	}
	r, err := m.explore()
	if err == nil && r.Failure != nil {
		for _, p := range cfg.Properties {
			if p.Name == r.Failure.Name {
				r.hint = hintFor(p)
			}
		}
	}
	return r, err
}

func (m *model) explore() (*Result, error) {
	if m.Untimed {
		return m.searchUntimed()
	}
	first := run(*m)
	last := first
	if m.remembering != 0 && first.exhaustive() {
		m.byPast, m.dated = true, first.dated
		last = run(*m)
	}
	if last.exhaustive() {
		last.sampleTimed()
	}
	return conclude(first, last), nil
}

// search is the state of one breadth-first search.
type search struct {
	model
	Counts
	traits
	seen      map[uint64][]*visit // the visits to each state that no other visit covers
	queue     []*visit
	bytes     int64
	held      set // the properties that held in some state
	undecided set // the judges that could not decide
	reservations
	waiting waiting
	endless set // the liveness properties that some run awaits forever

	bound   Bound
	failure *Failure
	path    []Step // the path to the failure
}

// batch is the number of visits expanded at once. It is a constant, so that results do not depend on the number of
// cores.
const batch = 32

func run(m model) *search {
	s := &search{model: m, seen: map[uint64][]*visit{}, queue: []*visit{{state: m.before(), vertex: notWaiting}}}
	for len(s.queue) > 0 && s.exhaustive() {
		visits := s.dequeue()
		expansions := make([]expansion, len(visits))
		s.Each(len(visits), func(i int) { expansions[i] = s.expand(visits[i]) })
		for i := 0; i < len(visits) && s.exhaustive(); i++ {
			s.merge(visits[i], &expansions[i])
		}
		if s.traits&readsClocks != 0 && !s.dated { // start over: visits that differ only in absolute time were wrongly merged
			m.dated = true
			return run(m)
		}
		if s.More != nil && len(s.queue) > 0 && s.exhaustive() && !s.More(s.Visits, s.Depth) {
			s.bound = TimeBound
		}
	}
	s.endless = s.waiting.awaitedForever()
	s.waiting = waiting{}
	s.seen, s.queue = nil, nil
	return s
}

// exhaustive reports whether nothing has stopped the search.
func (s *search) exhaustive() bool { return s.bound == "" && s.failure == nil }

// dequeue returns the next visits, all of one depth.
func (s *search) dequeue() (visits []*visit) {
	for ; len(s.queue) > 0 && len(visits) < batch; s.queue = s.queue[1:] {
		switch v := s.queue[0]; {
		case v.state == nil:
		case len(visits) > 0 && v.state.depth > visits[0].state.depth:
			return visits
		default:
			visits = append(visits, v)
		}
	}
	return visits
}

// merge adds the successors of a visit to the search.
func (s *search) merge(v *visit, x *expansion) {
	s.traits |= x.traits
	s.reservations.add(x.reservations)
	s.held |= x.heldAtEnd
	s.Depth = max(s.Depth, v.state.depth)
	from := v.state
	deepest := from.depth == s.Bounds.Depth
	s.retire(v)
	if x.err != nil {
		s.failure = &Failure{sim.Nondeterminism, runItself, x.err.Error()}
	}
	for i := 0; i < len(x.outcomes) && s.exhaustive(); i++ {
		o := &x.outcomes[i]
		s.Steps++
		s.undecided |= o.undecided
		var covering *visit
		if o.state != nil {
			s.held |= o.state.held
			covering = s.covering(o.state)
		}
		switch {
		case o.failure == nil && o.state == nil:
			s.bound = PendingBound
		case o.failure == nil && covering != nil:
			s.linkWaiting(v, covering, from, o.state)
		case deepest:
			s.bound = DepthBound
		case o.failure != nil:
			s.failure, s.path = o.failure, append(v.path(), o.step)
		case s.Visits == s.Bounds.States:
			s.bound = StatesBound
		case s.bytes > s.Bounds.Memory:
			s.bound = MemoryBound
		default:
			next := &visit{v, o.step, o.state.zone, o.state.left, o.state, s.addWaiting(o.state)}
			s.linkWaiting(v, next, from, o.state)
			s.enqueue(next)
		}
	}
	if x.bytes > maxExpansion && s.exhaustive() {
		s.bound = ChoicesBound
	}
}

func (s *search) retire(v *visit) {
	s.bytes -= v.state.open()
	v.state = nil
}

// covers reports whether v subsumes another path to the same state, which has the timing constraints z and the
// remaining fault budget left. If so, everything reachable from the other path is also reachable from v.
func (s *search) covers(v *visit, z zone, left Budget) bool {
	first := present
	if s.dated {
		first = origin
	}
	return v.left.covers(left) && v.zone.covers(z, first)
}

// covering returns a visit that subsumes a state, or nil.
func (s *search) covering(st *state) *visit {
	for _, v := range s.seen[s.key(st)] {
		if s.covers(v, st.zone, st.left) {
			return v
		}
	}
	return nil
}

// enqueue adds v to the search queue. A shallower visit that v subsumes is still expanded, because a shortest run may
// pass through it.
func (s *search) enqueue(v *visit) {
	key := s.key(v.state)
	others := slices.DeleteFunc(s.seen[key], func(o *visit) bool {
		covered := s.covers(v, o.zone, o.left)
		if covered && o.state != nil && o.state.depth == v.state.depth {
			s.linkWaiting(o, v, o.state, o.state) // v takes the steps in its place
			s.retire(o)
		}
		return covered
	})
	s.seen[key], s.queue = append(others, v), append(s.queue, v)
	s.States, s.Visits = len(s.seen), s.Visits+1
	s.bytes += v.state.kept() + v.state.open()
}
