package consensus

import (
	"cmp"
	"errors"
	"fmt"

	"lightcone/sim"
)

// change tells a checker that one server has changed.
type change struct {
	view    sim.View
	node    *server // nil if the server is down
	id      sim.NodeID
	started bool // seen for the first time in this incarnation
}

// invariant returns an Always property whose check function, created by fresh, is told about one server at a time. It
// is called for every crash, every start, and every change in the parts of a server's state that about selects.
func invariant(name string, servers int, about aspects, fresh func() func(change) error) sim.Property {
	return sim.Property{Name: name, Mode: sim.Always, OnChange: true, Fresh: func() func(sim.View) error {
		return (&checker{servers: servers, about: about, see: fresh()}).check
	}}
}

// reachable returns a property for an event that must happen at least once. The checker reports when it has.
func reachable(name string, mode sim.Mode, servers int, fresh func() func(change) bool) sim.Property {
	missing := errors.New("not reached")
	return sim.Property{Name: name, Mode: mode, OnChange: true, Fresh: func() func(sim.View) error {
		j, met := &checker{servers: servers, about: anything}, fresh()
		j.see = func(c change) error {
			if j.about != 0 && met(c) {
				j.about = 0
			}
			return nil
		}
		return func(v sim.View) error {
			if err := j.check(v); err != nil || j.about == 0 {
				return err
			}
			return missing
		}
	}}
}

// checker checks one property in one world.
type checker struct {
	servers    int
	about      aspects // empty once the checker is done
	see        func(change) error
	watch      *watch // nil before the first check
	heard      uint64 // the last step whose changes were delivered
	violatedAt uint64 // the last step at which the checker reported a violation to the watch
	violation  error  // that violation
}

// check is the property's Check function. The first call after a step passes the servers' changes to every checker that
// shares j.watch.
func (j *checker) check(v sim.View) error {
	if j.watch == nil {
		j.watch = sharedWatch(v, j.servers)
		j.watch.checkers, j.watch.about = append(j.watch.checkers, j), append(j.watch.about, j.about)
	}
	w := j.watch
	if w.attend(v) && j.heard != 0 {
		return nil
	}
	switch {
	case j.heard != w.step:
		return cmp.Or(j.hear(w), w.err)
	case j.violatedAt == w.step:
		return j.violation
	}
	return w.err
}

// watchOf is the key under which checkers find their shared change detector (a watch). They share one if they cover the
// same number of servers and started at the same step.
type watchOf struct {
	servers int
	since   uint64
}

func sharedWatch(v sim.View, servers int) *watch {
	return v.Shared(watchOf{servers, v.Round()}, func() any { return &watch{servers: make([]*server, servers)} }).(*watch)
}

// panel is the combined fast check (see sim.Jointly) for all invariant checkers that started at the same step.
type panel struct {
	servers int
	watch   *watch
}

// agrees reports whether no checker found a violation in this step. It returns false on the first step, when the
// checkers have not registered yet.
func (p *panel) agrees(v sim.View) bool {
	if p.watch == nil {
		p.watch = sharedWatch(v, p.servers)
		return false
	}
	return p.watch.attend(v)
}

// hear delivers the last step's changes to the checker.
func (j *checker) hear(w *watch) error {
	j.heard = w.step
	for _, c := range w.changes {
		if err := j.see(c); err != nil {
			return err
		}
	}
	return nil
}

// watch determines which servers changed and how, once per step for all its checkers.
type watch struct {
	servers  []*server // nil if not seen yet
	checkers []*checker
	about    []aspects // by checker, stored contiguously
	step     uint64    // the last step inspected, by View.Round; 0 if none
	clear    bool      // no checker found a violation in that step
	changes  []change  // the changes in that step
	changed  aspects   // the union of their aspects
	err      error     // set if a process is not a Node

	conf   *Configuration // the first configuration seen
	always aspects        // aspects that are added to every change
}

// attend delivers the last step's changes to the checkers, unless that was already done, and reports whether there was
// no violation.
func (w *watch) attend(v sim.View) bool {
	if w.step != v.Round() {
		w.look(v)
		w.clear = w.tell()
	}
	return w.clear
}

// tell delivers the changes to the interested checkers, stopping at the first violation. It reports whether there was
// none.
func (w *watch) tell() bool {
	for i, about := range w.about {
		if about&w.changed == 0 {
			continue
		}
		j := w.checkers[i]
		w.about[i] = j.about
		if err := j.hear(w); err != nil {
			j.violatedAt, j.violation = w.step, err
			return false
		}
	}
	return w.err == nil
}

// look inspects the node that the step touched, or all nodes if others may have changed too.
func (w *watch) look(v sim.View) {
	primed := w.step != 0
	w.step, w.changes, w.changed, w.err = v.Round(), w.changes[:0], 0, nil
	if id := v.Touched(); primed && id != sim.Nobody {
		if int(id) < len(w.servers) {
			w.lookAt(v, id)
		}
		return
	}
	for id := sim.NodeID(0); int(id) < len(w.servers) && w.err == nil; id++ {
		w.lookAt(v, id)
	}
}

func (w *watch) lookAt(v sim.View, id sim.NodeID) {
	s := w.servers[id]
	switch up := v.Up(id); {
	case !up && (s == nil || s.down):
	case !up:
		s.down = true
		w.note(change{view: v, id: id}, anything)
	case s == nil || v.Incarnation(id) != s.incarnation:
		n, ok := v.Process(id).(Node)
		if !ok {
			w.err = fmt.Errorf("%v runs a %T, want a consensus.Node", id, v.Process(id))
			return
		}
		w.servers[id] = newServer(n, v.Incarnation(id), s)
		w.note(change{v, w.servers[id], id, true}, anything)
	default:
		if version := s.node.Version(); version != s.version {
			s.version = version
			w.note(change{v, s, id, false}, s.read())
		}
	}
}

func (w *watch) note(c change, in aspects) {
	w.changes = append(w.changes, c)
	if in&aConfiguration != 0 && c.node != nil {
		w.conf = cmp.Or(w.conf, c.node.conf)
		if w.conf.equal(c.node.conf) {
			c.node.conf = w.conf // share one copy
		} else {
			w.always = aConfiguration
		}
	}
	w.changed |= in | w.always
}
