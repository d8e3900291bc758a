package traffic

import (
	"fmt"
	"strings"
	"time"

	"lightcone/internal/exercise/given"
	"lightcone/sim"
)

// wallReader is a Clock whose stamps depend on the wall clock. Its readings are then part of an exercise's question.
type wallReader interface{ ReadsWall() }

// startGiven sets a timer for each event that the node initiates. After a restart, it skips the events that are past.
func (p *Process[S]) startGiven(env *sim.Env) {
	var now time.Duration
	if env.Incarnation() > 0 {
		now = env.Elapsed()
	} else {
		p.noteCut(env, nil)
	}
	for _, e := range p.given.Events {
		if e.Node == env.ID() && e.From == nil && e.At >= now {
			env.After(e.At-now, given.Due(e.Name))
		}
	}
}

// initiateGiven performs a local event or a send.
func (p *Process[S]) initiateGiven(env *sim.Env, e *given.Event) {
	var s S
	if len(e.Sends) == 0 {
		s = p.Clock.Local(env)
		p.Locals++
	} else {
		s = p.Clock.Send(env)
		p.Sends++
	}
	p.keep(env, s)
	p.finishGiven(env, e, s)
}

// finishGiven reports an event with the stamp s, and sends its messages.
func (p *Process[S]) finishGiven(env *sim.Env, e *given.Event, s S) {
	p.advance(s)
	// A Lamport stamp ends with its node, which exercises leave out because the diagram shows it.
	text := strings.TrimSuffix(fmt.Sprint(s), "@"+env.ID().String())
	label := e.Name
	if _, ok := p.Clock.(wallReader); ok {
		label += fmt.Sprintf(" (wall %v)", env.Wall())
	}
	env.Note(given.Stamped{Label: label, Stamp: text})
	for _, receive := range e.Sends {
		env.Send(receive.Node, given.Message{Receive: receive.Name, Delay: receive.Delay(), Stamp: s, Text: text})
	}
	p.noteCut(env, e)
}

// noteCut marks the cut if it crosses the lane right after the node's latest event, which is nil at the start.
func (p *Process[S]) noteCut(env *sim.Env, latest *given.Event) {
	if frontier := p.given.Frontier; len(frontier) > 0 && frontier[env.ID()] == latest {
		env.Note(given.Cut{})
	}
}
