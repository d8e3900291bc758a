package actions

import (
	"slices"

	"lightcone/sim"
)

// A Source is one origin of crashes and pauses, such as one entry in a scenario's faults. Its repairs end only its own faults.
type Source int

// Operator is the source of an explicit recover or resume, which ends the crashes or pauses of every source.
const Operator Source = -1

// Uncounted is the source of actions that take effect whatever else keeps the node down or paused.
const Uncounted Source = -2

// A cause keeps a node down or paused until its source repairs the node.
type cause struct {
	source Source
	repair sim.Action // a Recover or a Resume
}

// Causes holds the crashes and pauses that have not ended. It is never changed in place, so forks can share it.
type Causes []cause

// StartsOrEndsCause reports whether an action crashes, pauses, restarts or resumes a node.
func StartsOrEndsCause(a sim.Action) bool { return EndsCause(a) || EndsCause(sim.Undo(a)) }

// EndsCause reports whether an action is a Recover or a Resume.
func EndsCause(a sim.Action) bool {
	switch a.(type) {
	case sim.Recover, sim.Resume:
		return true
	}
	return false
}

// Sources returns the sources of the open causes that await the given Recover or Resume.
func (open Causes) Sources(repair sim.Action) (sources []Source) {
	for _, c := range open {
		if c.repair == repair {
			sources = append(sources, c.source)
		}
	}
	return sources
}

// After returns the causes that are open after an action of a source, and the actions that the world must apply in its place.
func (open Causes) After(from Source, a sim.Action) (Causes, []sim.Action) {
	if from == Uncounted || !StartsOrEndsCause(a) {
		return open, []sim.Action{a}
	}
	if repair := sim.Undo(a); EndsCause(repair) {
		return append(slices.Clip(open), cause{from, repair}), []sim.Action{a}
	}

	isEnded := func(c cause) bool { return c.repair == a && (c.source == from || from == Operator) }
	open = slices.DeleteFunc(slices.Clone(open), isEnded)
	if slices.ContainsFunc(open, func(c cause) bool { return c.repair == a }) {
		return open, nil
	}

	// The engine forgets a pause when the node crashes, so a restart must renew it. A source renews its own pauses.
	restart, isRestart := a.(sim.Recover)
	isOtherPause := func(c cause) bool { return c.source != from && c.repair == sim.Resume(restart) }
	if isRestart && slices.ContainsFunc(open, isOtherPause) {
		return open, []sim.Action{a, sim.Pause(restart)}
	}
	return open, []sim.Action{a}
}

// Counted is an action whose causes are counted during the run, because another fault picks its node only then.
type Counted struct {
	sim.Action
	Source Source
}

// causesKey is the key of a run's Causes in sim.Control.Memo.
type causesKey struct{}

// Apply applies what [Causes.After] makes of the action.
func (a Counted) Apply(c *sim.Control) {
	open, _ := c.Memo(causesKey{}).(Causes)
	open, due := open.After(a.Source, a.Action)
	c.SetMemo(causesKey{}, open)
	for _, action := range due {
		action.Apply(c)
	}
}
