package untimed

import (
	"slices"

	"lightcone/sim"
)

// outcome is one thing that an input can do to a node.
type outcome struct {
	to    *local // nil if the handler panicked
	sends []*input
	notes []*note

	choices    sim.Choices
	crashAfter int             // the number of the handler's effects before a crash, or one of the constants below
	fates      []sim.WriteFate // of the writes in flight at the crash
	isComplete bool            // the crash comes after all effects, but before the properties see the process
	point      *crashPoint     // nil unless a property sees the process at the crash
	changed    bool            // the properties with OnChange must be checked

	wasReached bool       // by the search in any order
	images     []*outcome // see symmetry
}

// These are values of outcome.crashAfter and of Move.CrashAfter.
const (
	NoCrash         = -1
	betweenHandlers = -2
)

func (o *outcome) crashes() bool { return o.crashAfter != NoCrash }

// touched returns what View.Touched reports after the outcome.
func (o *outcome) touched() sim.NodeID {
	if o.crashAfter == betweenHandlers {
		return sim.Nobody
	}
	return o.to.node
}

// effect is one effect of a handler. At most one pointer is set: none for an effect that the search cannot observe.
type effect struct {
	send  *input
	write *write
	note  *note

	afterBarrier bool // the handler has called Env.Barrier before this effect
}

// note is a note for the judges.
type note struct {
	hash  uint64
	event sim.Event
}

func (e effect) hash() uint64 {
	switch {
	case e.send != nil && e.afterBarrier:
		return hash(e.send.hash, 1)
	case e.send != nil:
		return e.send.hash
	case e.write != nil:
		return e.write.hash
	case e.note != nil:
		return e.note.hash
	}
	return 0
}

// isLasting reports whether the effect outlasts a crash, and cannot be undone by losing a message.
func (e effect) isLasting() bool { return e.write != nil || e.note != nil }

// withoutBarriers returns the effects of a handler that sim.CrashDuring counts, and how many of them precede the first
// barrier.
func withoutBarriers(all []sim.Effect) (counted []sim.Effect, beforeBarrier int) {
	isBarrier := func(e sim.Effect) bool { return e.Kind == sim.Durable }
	first := slices.IndexFunc(all, isBarrier)
	if first < 0 {
		return all, len(all)
	}
	return slices.DeleteFunc(slices.Clone(all), isBarrier), first
}

func (t *table) effect(node sim.NodeID, e sim.Effect) effect {
	switch {
	case e.Kind == sim.Send && e.To == node:
		t.sendsToSelf = true
		return effect{send: t.input(input{do: Own, node: node, from: node, value: e.Value})}
	case e.Kind == sim.Send:
		return effect{send: t.input(input{do: Deliver, node: e.To, from: node, value: e.Value})}
	case e.Kind == sim.Persist:
		return effect{write: t.write(e.Key, e.Value)}
	case e.Kind == sim.Note && len(t.Judges) > 0 && (t.Noted == nil || t.Noted(e.Value)):
		event := sim.Event{Kind: sim.Note, Node: node, From: sim.Nobody, To: sim.Nobody, Value: e.Value}
		return effect{note: &note{hash(uint64(node), t.prints.Of(e.Value)), event}}
	}
	return effect{}
}

// affected returns a node's state after an input and some effects of its handler, with the process left as it was. The
// outcome has the messages and notes that have left the node.
func (t *table) affected(l *local, in *input, effects []effect) (local, outcome) {
	next := *l
	next.flight = slices.Clip(next.flight)
	next.own = slices.Clip(next.own)
	switch in.do {
	case Start:
		next.incarnation++
		next.later.atStartup = t.Ties && next.incarnation == 0
	case Own:
		next.own = next.own[1:]
	}

	o := outcome{crashAfter: NoCrash}
	isLatent := len(t.Fates) > 0
	awaitsWrite := false
	for _, e := range effects {
		if e.afterBarrier {
			awaitsWrite = len(next.flight) > 0
			e.afterBarrier = false // the reason why a message waits is no part of a state
		}
		switch {
		case e.note != nil:
			o.notes = append(o.notes, e.note)
		case e.write != nil && !isLatent:
			next.disk = t.written(next.disk, e.write)
		case e.write != nil, e.send != nil && awaitsWrite:
			next.flight = append(next.flight, e)
			awaitsWrite = true
		case e.send != nil && t.FIFO && slices.ContainsFunc(next.flight, e.sharesLink):
			next.flight = behindItsLink(next.flight, e)
		case e.send != nil:
			release(e.send, &next, &o)
		}
	}
	t.deferSends(&next, &o)
	return next, o
}

// sharesLink reports whether two effects of one node are messages to the same receiver.
func (e effect) sharesLink(other effect) bool {
	return e.send != nil && other.send != nil && e.send.node == other.send.node
}

// behindItsLink returns a copy of flight with a message that waits for the same write as the last one on its link. The
// message must not wait for later writes, since that would hide a missing Env.Barrier.
func behindItsLink(flight []effect, message effect) []effect {
	place := len(flight)
	for i, earlier := range slices.Backward(flight) {
		if message.sharesLink(earlier) {
			break
		}
		if earlier.write != nil {
			place = i
		}
	}
	return slices.Insert(slices.Clone(flight), place, message)
}

// release lets a message leave the handler or the disk of the node l.
func release(m *input, l *local, o *outcome) {
	if m.do == Own {
		l.own = append(l.own, m)
	} else {
		o.sends = append(o.sends, m)
	}
}

// handled returns the outcomes of a handler, including those in which the node crashes inside it. It returns none for an
// inert input.
func (t *table) handled(l *local, in *input) (outcomes []*outcome, flags entryFlags) {
	runs := t.runsOf(l, in)
	if !slices.ContainsFunc(runs, func(r *run) bool { return !r.isInertAt(l) }) {
		return nil, 0
	}
	flags = keepsState | onlySends
	for _, r := range runs {
		if r.to != l {
			flags &^= keepsState
		}
		if len(r.effects) == 0 || slices.ContainsFunc(r.effects, effect.isLasting) {
			flags &^= onlySends
		}
		_, o := t.affected(l, in, r.effects)
		o.to = r.to
		o.choices = r.choices
		o.changed = r.changed
		outcomes = append(outcomes, &o)
		if t.Crashes > 0 && slices.Contains(t.Frail, l.node) {
			outcomes = append(outcomes, t.interruptions(l, in, r)...)
		}
	}
	t.hasHeartbeat = t.hasHeartbeat || in.do == Timeout && flags&keepsState != 0
	return outcomes, flags
}

// isInertAt reports whether nothing can tell that the run has happened, not even a crash inside it.
func (r *run) isInertAt(l *local) bool {
	writes := 0
	for i, e := range r.effects {
		if e.send != nil || e.note != nil || r.showsChange(l, i) {
			return false
		}
		if e.write != nil {
			writes++
		}
	}
	return r.to == l && writes <= 1
}

// interruptions returns the outcomes in which the node crashes inside a run.
//
// A crash before the first effect is a crash between handlers, except in Init, which counts as an incarnation. A crash
// before a send is a crash after it, with the message lost, unless FIFO links rule that out. Neither holds if a
// property sees a new state of the process at the crash point, and the other crash would hide that state.
func (t *table) interruptions(l *local, in *input, r *run) (outcomes []*outcome) {
	for done := range len(r.effects) + 1 {
		isComplete := done == len(r.effects)
		switch {
		case len(r.effects) == 0, done == 0 && in.do != Start && !r.showsChange(l, 0):
			continue
		case done == 0 && in.do == Start, isComplete, r.showsChange(l, done) && r.changesAfter(done),
			r.effects[done].isLasting(), t.FIFO && r.effects[done].send != nil:
			interrupted, o := t.affected(l, in, r.effects[:done])
			o.choices = r.choices
			o.crashAfter = done
			o.isComplete = isComplete
			o.point = t.crashPointOf(l, in, r, done, &interrupted)
			outcomes = append(outcomes, t.crashes(&interrupted, o)...)
		}
	}
	return outcomes
}

// maxWritesInFlight bounds the outcomes of a crash, whose number is exponential in the writes.
const maxWritesInFlight = 8

// crashes returns copies of o in which the node crashes in the state l, one for each disk that can result.
func (t *table) crashes(l *local, o outcome) []*outcome {
	type result struct {
		disk  *disk
		fates []sim.WriteFate
	}
	results := []result{{disk: l.disk}}
	writes := 0
	for _, e := range l.flight {
		if e.write == nil {
			continue
		}
		fates := t.Fates
		if writes++; writes > maxWritesInFlight {
			t.noteBlindSpot("%s has more than %d writes in flight, and a crash treated the others alike", t.processName(l.node), maxWritesInFlight)
			fates = fates[:1]
		}
		var longer []result
		for _, r := range results {
			for _, fate := range fates {
				longer = append(longer, result{t.afterFate(r.disk, e.write, fate), append(slices.Clip(r.fates), fate)})
			}
		}
		results = longer
	}

	o.sends = slices.Concat(l.later.sends, o.sends) // they have left the node
	var outcomes []*outcome
	for _, r := range results {
		down := t.intern(local{node: l.node, incarnation: l.incarnation, disk: r.disk})
		if slices.ContainsFunc(outcomes, func(earlier *outcome) bool { return earlier.to == down }) {
			continue
		}
		o.to = down
		o.fates = r.fates
		o.changed = true
		outcomes = append(outcomes, new(o))
	}
	return outcomes
}

func (t *table) afterFate(d *disk, w *write, fate sim.WriteFate) *disk {
	switch fate {
	case sim.WriteKept:
		return t.written(d, w)
	case sim.WriteTorn:
		return t.written(d, t.torn(w))
	}
	return d
}

// completed returns the outcome in which a node's oldest write in flight becomes durable.
func (t *table) completed(l *local) *outcome {
	next := *l
	next.disk = t.written(l.disk, l.flight[0].write)
	next.flight = l.flight[1:]
	next.own = slices.Clip(l.own)
	o := &outcome{crashAfter: NoCrash}
	for len(next.flight) > 0 && next.flight[0].send != nil {
		release(next.flight[0].send, &next, o)
		next.flight = next.flight[1:]
	}
	t.deferSends(&next, o)
	o.to = t.intern(next)
	return o
}
