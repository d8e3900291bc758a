package explore

import (
	"errors"
	"slices"

	"lightcone/sim"
)

// move is a step that can be next, at its first instant and without its choices.
type move struct {
	Step
	zone zone // the times at which it is next
	time int  // which of them is its own
}

// moves returns all that can be next in a state, which is that of the driver's world. Cut says that more could, after the end
// of the run.
func (d *driver) moves(s *state) (moves []move, cut bool) {
	if s.depth < 0 {
		return []move{{Step{Do: Start, Node: sim.Nobody}, s.zone, present}}, false
	}
	if s.held&d.ending != 0 {
		return nil, false
	}
	add := func(time int, steps ...Step) {
		z, ok := s.zone.next(time)
		if !ok {
			return
		}
		first, _ := z.span(time)
		until := min(d.cfg.Until, endOfTime)
		if first > endOfTime || until > 0 && first > until {
			cut = true
			return
		}
		if until > 0 {
			z = z.with(time, origin, int64(until))
		}
		for _, step := range steps {
			step.At = first
			moves = append(moves, move{step, z, time})
		}
	}
	for i := range s.events {
		e := &s.events[i]
		if do, ok := d.deed(s, e); ok {
			add(firstEvent+i, Step{Do: do, Node: e.to, Link: e.link, Copy: e.copy})
		}
	}
	if faults := d.faults(s); len(faults) > 0 {
		add(present, faults...)
	}
	return moves, cut
}

// deed returns what becomes of an event if it is next; false if something else comes first.
func (d *driver) deed(s *state, e *event) (Deed, bool) {
	v := d.world.View()
	switch {
	case e.behind:
		return "", false
	case e.kind == sim.Custom:
		return Stated, true
	case e.kind == sim.Durable:
		return Handle, true
	case e.waits > 0:
		return CatchUp, !v.Paused(e.to)
	case !v.Paused(e.to):
		return Handle, !s.backlog(e.to)
	case e.from == e.to || v.Connected(e.from, e.to):
		return Wait, true
	}
	return Handle, true // the cut drops it
}

// backlog reports whether something has waited for a node, and is not handled yet.
func (s *state) backlog(id sim.NodeID) bool {
	return slices.ContainsFunc(s.events, func(e event) bool { return e.to == id && e.waits > 0 })
}

// faults returns the faults of nodes that the budget allows, and the ends of those in force.
func (d *driver) faults(s *state) (steps []Step) {
	v := d.world.View()
	for _, id := range d.Frail {
		may := func(do Deed, ok bool) {
			if ok {
				steps = append(steps, Step{Do: do, Node: id})
			}
		}
		may(Recover, s.down.has(int(id)) && !s.backlog(id))
		may(Resume, s.paused.has(int(id)))
		may(Rejoin, s.isolated.has(int(id)))
		may(Crash, s.left.Crashes > 0 && v.Up(id))
		may(Pause, s.left.Pauses > 0 && v.Up(id) && !v.Paused(id))
		may(Isolate, s.left.Partitions > 0 && !s.isolated.has(int(id)) && len(d.Frail) > 1)
	}
	return steps
}

// outcome is what a step leads to: a failure, a state, or neither if the world has grown too large.
type outcome struct {
	step      Step
	state     *state
	failure   *Failure
	undecided set // judges
}

// play makes a move in the driver's world, which is in a state.
func (d *driver) play(from *state, mv move) outcome {
	err := d.take(mv.Step)
	o := outcome{step: mv.Step}
	o.step.Choices = append([]int(nil), d.chosen...)
	if err != nil {
		o.failure = d.failure(err)
	} else if o.state = d.reached(from, mv); o.state != nil {
		d.judge(&o)
	}
	return o
}

// failure says what an error of the world is; nil for a limit.
func (d *driver) failure(err error) *Failure {
	var e *sim.Error
	switch {
	case !errors.As(err, &e):
		return &Failure{sim.Nondeterminism, runItself, err.Error()}
	case e.Verdict == sim.LimitReached:
		return nil
	case e.Verdict == sim.Violation:
		return d.fallen(sim.Violation)
	}
	return &Failure{e.Verdict, runItself, e.What}
}

// fallen returns the first property of the world that has a verdict.
func (d *driver) fallen(v sim.Verdict) *Failure {
	for _, p := range d.world.Result().Properties {
		if p.Verdict == v {
			return &Failure{v, p.Name, p.Detail}
		}
	}
	return nil
}

// judge asks the judges about new notes, and looks at what should have held if the world is at rest.
func (d *driver) judge(o *outcome) {
	s := o.state
	for i := 0; i < len(d.Judges) && len(d.notes) > 0; i++ {
		if err := d.Judges[i].Check(s.notes); errors.Is(err, ErrUndecided) {
			o.undecided |= 1 << i
		} else if err != nil {
			o.failure = &Failure{sim.Violation, d.Judges[i].Name, err.Error()}
			return
		}
	}
	if len(s.events) == 0 && s.down|s.paused == 0 && s.held&d.ending == 0 && d.eventually&^s.held != 0 {
		o.failure = d.fallen(sim.Liveness)
	}
}
