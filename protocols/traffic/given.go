package traffic

import (
	"fmt"
	"strings"

	"lightcone/internal/exercise/given"
	"lightcone/sim"
)

// wallReader is a Clock whose stamps depend on the wall clock. Its readings are then part of an exercise's question.
type wallReader interface{ ReadsWall() }

// starter is a Clock that can start at a given value.
type starter interface{ StartAt(value int) }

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
	if p.given.Start != nil && p.Events() == 1 { // the start is part of the question, so an exam must show it
		label += fmt.Sprintf(" (clock was %d)", p.given.Start[env.ID()])
	}
	env.Note(given.Stamped{Label: label, Stamp: text})
	for _, receive := range e.Sends {
		env.Send(receive.Node, given.Message{Receive: receive.Name, Delay: receive.Delay(), Stamp: s, Text: text})
	}
	p.given.NoteCut(env, e)
}
