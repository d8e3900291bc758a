package consensus

import (
	"cmp"
	"errors"
	"fmt"

	"lightcone/sim"
)

// change is what a judge is told: what became of one server.
type change struct {
	view    sim.View
	node    *server // nil: it is down
	id      sim.NodeID
	started bool // seen for the first time in this incarnation
}

// claim makes an Always property of a judge that says what is wrong. The judge is told, one at a time, of every crash, every
// start, and every change of the aspects that the claim is about.
func claim(name string, servers int, about aspects, fresh func() func(change) error) sim.Property {
	return sim.Property{Name: name, Mode: sim.Always, OnChange: true, Fresh: func() func(sim.View) error {
		return (&judge{servers: servers, about: about, see: fresh()}).check
	}}
}

// wish makes a property of something that is to happen once. The judge says when it has.
func wish(name string, mode sim.Mode, servers int, fresh func() func(change) bool) sim.Property {
	missing := errors.New("not seen")
	return sim.Property{Name: name, Mode: mode, OnChange: true, Fresh: func() func(sim.View) error {
		j, met := &judge{servers: servers, about: anything}, fresh()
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

// judge is one property under way in one world.
type judge struct {
	servers   int
	about     aspects // none: its work is done
	see       func(change) error
	watch     *watch // nil before the first check
	heard     uint64 // the last step whose changes it was told
	objected  uint64 // the last step at which the watch heard an objection of it,
	objection error  // and which
}

// check is the Check of the property. The first that is called after a step has all judges of the watch told.
func (j *judge) check(v sim.View) error {
	if j.watch == nil {
		j.watch = sharedWatch(v, j.servers)
		j.watch.judges, j.watch.about = append(j.watch.judges, j), append(j.watch.about, j.about)
	}
	w := j.watch
	if w.attend(v) && j.heard != 0 {
		return nil
	}
	switch {
	case j.heard != w.step:
		return cmp.Or(j.hear(w), w.err)
	case j.objected == w.step:
		return j.objection
	}
	return w.err
}

// watchOf names the watch that judges share: they are about as many servers, and began at the same step.
type watchOf struct {
	servers int
	since   uint64
}

func sharedWatch(v sim.View, servers int) *watch {
	return v.Shared(watchOf{servers, v.Round()}, func() any { return &watch{servers: make([]*server, servers)} }).(*watch)
}

// panel speaks for the judges that begin at the same step as it does.
type panel struct {
	servers int
	watch   *watch
}

// agrees reports that no judge objects to a step. At the first it cannot, since the judges have yet to join the watch.
func (p *panel) agrees(v sim.View) bool {
	if p.watch == nil {
		p.watch = sharedWatch(v, p.servers)
		return false
	}
	return p.watch.attend(v)
}

// hear tells the judge what changed in the last step.
func (j *judge) hear(w *watch) error {
	j.heard = w.step
	for _, c := range w.changes {
		if err := j.see(c); err != nil {
			return err
		}
	}
	return nil
}

// watch finds out, once a step for all its judges, which servers changed and in what.
type watch struct {
	servers []*server // nil: not seen yet
	judges  []*judge
	about   []aspects // of each judge, side by side
	step    uint64    // after which it looked last, by View.Round; 0: never
	clear   bool      // no judge objected to step
	changes []change  // of step
	changed aspects   // by any of the changes
	err     error     // a process is no Node

	conf   *Configuration // the first that was seen
	always aspects        // what is part of every change
}

// attend has the judges told of the last step, unless they have been, and reports whether all is well.
func (w *watch) attend(v sim.View) bool {
	if w.step != v.Round() {
		w.look(v)
		w.clear = w.tell()
	}
	return w.clear
}

// tell tells the changes to the judges whom they concern, until one objects, and reports whether all is well.
func (w *watch) tell() bool {
	for i, about := range w.about {
		if about&w.changed == 0 {
			continue
		}
		j := w.judges[i]
		w.about[i] = j.about
		if err := j.hear(w); err != nil {
			j.objected, j.objection = w.step, err
			return false
		}
	}
	return w.err == nil
}

// look looks at the node that the step touched, or at all if the others are not known to be as they were.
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
	if in&aRegime != 0 && c.node != nil {
		w.conf = cmp.Or(w.conf, c.node.conf)
		if w.conf.equal(c.node.conf) {
			c.node.conf = w.conf // one copy for all
		} else {
			w.always = aRegime
		}
	}
	w.changed |= in | w.always
}
