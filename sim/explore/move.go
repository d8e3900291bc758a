package explore

import (
	"errors"
	"slices"
	"time"

	"lightcone/sim"
)

// move is a candidate next step, at its earliest possible time. Its nondeterministic choices, such as message loss, are
// not yet made.
type move struct {
	Step
	zone zone // the timings under which this move can be next
	time int  // the index in zone of the time at which the move happens
}

// longWait stands for a wait without a bound. It is longer than any lease or timeout.
const longWait = sim.Time(365 * 24 * time.Hour)

// latest returns the last time at which a move is tried.
func (mv *move) latest() sim.Time {
	first, last := mv.zone.span(mv.time)
	switch {
	case last <= endOfTime:
		return last
	case first < endOfTime/2: // the rest of the run must still fit
		return first + longWait
	}
	return first
}

// moves returns every possible next step from s, which must be the state of the driver's world. cut reports that
// the next step can lie beyond the end of the run.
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
		first, last := z.span(time)
		until := min(d.cfg.Until, endOfTime)
		if first > endOfTime || until > 0 && first > until {
			cut = true
			return
		}
		if until > 0 {
			// The event may come before or after the end. A delay without a bound is assumed to end in time.
			if time != present && until < last && last <= endOfTime {
				cut = true
			}
			z = z.with(time, origin, int64(until))
		}
		for _, step := range steps {
			step.At = first
			moves = append(moves, move{step, z, time})
		}
	}
	for i := range s.events {
		e := &s.events[i]
		if do, ok := d.stepFor(s, e); ok {
			add(firstEvent+i, Step{Do: do, Node: e.to, Link: e.link, Copy: e.copy})
		}
	}
	if faults := d.faults(s); len(faults) > 0 {
		add(present, faults...)
	}
	return moves, cut
}

// stepFor returns the type of step that an event causes if it is next, or false if another event must come first.
func (d *driver) stepFor(s *state, e *event) (Deed, bool) {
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

// backlog reports whether a node has held-back events that it has not handled yet.
func (s *state) backlog(id sim.NodeID) bool {
	return slices.ContainsFunc(s.events, func(e event) bool { return e.to == id && e.waits > 0 })
}

// faults returns the node faults that the budget allows, and the repairs of the active ones.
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

// outcome is the result of a step: a failure, a state, or neither if too many events are pending.
type outcome struct {
	step      Step
	state     *state
	failure   *Failure
	undecided set // the judges that could not decide
}

// play makes a move in the driver's world, which must be in the state from.
func (d *driver) play(from *state, mv move) outcome {
	err := d.take(mv.Step)
	o := outcome{step: mv.Step}
	o.step.Choices = append([]int(nil), d.chosen...)
	if err != nil {
		o.failure = d.failure(err)
	} else if o.state = d.reached(from, mv); o.state != nil {
		d.check(&o)
	}
	return o
}

// failure converts a world's error to a Failure. It returns nil for a limit.
func (d *driver) failure(err error) *Failure {
	var e *sim.Error
	switch {
	case !errors.As(err, &e):
		return &Failure{sim.Nondeterminism, runItself, err.Error()}
	case e.Verdict == sim.LimitReached:
		return nil
	case e.Verdict == sim.Violation:
		return firstWith(d.world, sim.Violation)
	}
	return &Failure{e.Verdict, runItself, e.What}
}

// firstWith returns the world's first property with the given verdict.
func firstWith(w *sim.World, v sim.Verdict) *Failure {
	for _, p := range w.Result().Properties {
		if p.Verdict == v {
			return &Failure{v, p.Name, p.Detail}
		}
	}
	return nil
}

// check runs the history checks (Judges) if the step added notes, and checks the liveness properties if the world is
// quiescent.
func (d *driver) check(o *outcome) {
	s := o.state
	for i := 0; i < len(d.Judges) && len(d.notes) > 0; i++ {
		if err := d.Judges[i].Check(s.notes); errors.Is(err, ErrUndecided) {
			o.undecided |= 1 << i
		} else if err != nil {
			o.failure = &Failure{sim.Violation, d.Judges[i].Name, err.Error()}
			return
		}
	}
	if len(s.events) == 0 && s.down|s.paused == 0 && s.held&d.ending == 0 && d.eventually != 0 {
		o.failure = firstWith(d.world, sim.Liveness)
	}
}
