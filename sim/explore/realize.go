package explore

import (
	"slices"

	"lightcone/internal/search/untimed"
	"lightcone/sim"
)

// realizeMoves turns the counterexample of an untimed search into a run of the engine, without the moves that it does not
// need.
func (m *model) realizeMoves(moves []untimed.Move) (*Run, error) {
	return m.replayUntimed(m.minimize(moves).steps)
}

// minimize follows the moves that a failure needs.
func (m *model) minimize(moves []untimed.Move) *follower {
	best := m.follow(moves, nil)
	hasTie := slices.ContainsFunc(moves, func(mv untimed.Move) bool { return mv.Overtakes })
	for shrinks := best.failure != nil; shrinks; {
		shrinks = false
		for i := len(best.moves) - 1; i >= m.cfg.Nodes; i = min(i, len(best.moves)) - 1 { // the first moves start the nodes
			if hasTie && best.moves[i].Do == untimed.Own { // without it, a much later event could overtake the message
				continue
			}
			shorter := m.follow(slices.Delete(slices.Clone(best.moves), i, i+1), nil)
			if shorter.failsLike(best) && len(shorter.moves) < len(best.moves) {
				best = shorter
				shrinks = true
			}
		}
	}
	// Only now is it known how many copies of each message the run needs.
	return m.follow(best.moves, best.sent)
}

// follower makes the moves of an untimed search in the engine, as far as they are possible.
type follower struct {
	*player
	prints  sim.Fingerprinter
	planned []sentMessage // from an earlier run of the same moves; nil to keep all possible copies

	moves   []untimed.Move // that were made
	steps   []Step
	sent    []sentMessage
	spent   spending
	failure *Failure
}

// failsLike reports whether the run has the failure of another run.
func (f *follower) failsLike(other *follower) bool {
	return f.failure != nil && other.failure != nil && f.failure.Name == other.failure.Name
}

// sentMessage is a message from one node to another.
type sentMessage struct {
	from, to  sim.NodeID
	value     uint64 // its hash
	link      uint64
	delivered int // copies
	isGone    bool
}

// copies returns how many copies of the message the network must make. A message that never arrives stays in flight.
func (s sentMessage) copies() int {
	if s.isGone {
		return s.delivered
	}
	return max(s.delivered, 1)
}

func (m *model) newFollower(planned []sentMessage) *follower {
	f := &follower{planned: planned}
	f.player = m.newPlayer(&f.spent)
	return f
}

func (m *model) follow(moves []untimed.Move, planned []sentMessage) *follower {
	f := m.newFollower(planned)
	defer f.world.Close()
	for _, mv := range moves {
		// With other moves left out, a handler may send itself a message that it did not send before.
		if mv.Do.CanOvertake() && !mv.Overtakes {
			f.handleOwnMessages(mv.Node)
		}
		f.try(mv)
	}
	return f
}

func (f *follower) handleOwnMessages(id sim.NodeID) {
	for range maxPending {
		if !f.try(untimed.Move{Do: untimed.Own, Node: id, CrashAfter: untimed.NoCrash}) {
			return
		}
	}
}

// try makes a move, and reports whether that was possible.
func (f *follower) try(mv untimed.Move) bool {
	if f.failure != nil {
		return false
	}
	if mv.Do == untimed.Lose {
		message := f.find(mv)
		if message != nil {
			message.isGone = true
			if f.FIFO && f.world.View().Up(mv.Node) {
				f.spent.losses++
			}
			f.moves = append(f.moves, mv)
		}
		return message != nil
	}
	step, ok := f.stepOf(mv)
	if !ok {
		return false
	}

	fates := mv.Fates
	f.choose = func(p *sim.Packet) int {
		choice := int(f.Fates[0])
		switch {
		case p != nil:
			choice = f.send(p)
		case len(fates) > 0:
			choice = int(fates[0])
			fates = fates[1:]
		}
		step.Choices = append(step.Choices, choice)
		return choice
	}
	var err error
	f.failure, err = f.play(step)
	if err != nil { // the step may have been taken in part, so nothing can follow it
		f.world.Close()
		return false
	}
	f.moves = append(f.moves, mv)
	f.steps = append(f.steps, step)
	return true
}

// send records a message, and returns the number of its copies.
func (f *follower) send(p *sim.Packet) int {
	value := p.Message
	if p.Words != nil {
		value = *p.Words
	}
	number := len(f.sent)
	f.sent = append(f.sent, sentMessage{from: p.From, to: p.To, value: f.prints.Of(value), link: f.world.View().Records()})
	if number < len(f.planned) {
		return f.planned[number].copies()
	}
	return 1 + f.Budget.Duplicates
}

// stepOf returns the step for a move, if the move is possible. The step has no Choices yet.
func (f *follower) stepOf(mv untimed.Move) (s Step, ok bool) {
	s = Step{Do: Handle, Node: mv.Node, Random: mv.Choices}
	if mv.CrashAfter != untimed.NoCrash {
		s.CrashAfter = &mv.CrashAfter
	}
	switch {
	case mv.Do == untimed.Start && len(f.steps) < f.cfg.Nodes:
		s.Do = Start
	case mv.Do == untimed.Start:
		s.Do = Recover
	case mv.Do == untimed.Crash:
		s.Do = Crash
	}
	if !f.allows(s) {
		return s, false
	}

	pending := f.world.Steer().Pending()
	oldest := func(matches func(sim.Pending) bool) (link uint64, ok bool) {
		if i := slices.IndexFunc(pending, matches); i >= 0 {
			return pending[i].Link, true
		}
		return 0, false
	}
	switch mv.Do {
	case untimed.Deliver:
		message := f.find(mv)
		if message == nil {
			return s, false
		}
		s.Link = message.link
		s.Copy = uint8(message.delivered)
		message.delivered++
		message.isGone = !mv.Duplicate
	case untimed.Timeout:
		timer, found := untimed.FindTimer(pending, mv.Node, mv.Value, mv.Rank, &f.prints)
		s.Link = timer.Link
		return s, found
	case untimed.Own:
		s.Link, ok = oldest(func(e sim.Pending) bool { return isOwnMessage(e, mv.Node) })
		return s, ok
	case untimed.Complete:
		s.Link, ok = oldest(func(e sim.Pending) bool { return e.Kind == sim.Durable && e.Node == mv.Node })
		return s, ok
	}
	return s, true
}

// find returns the oldest message in flight that a move can deliver or lose, or nil.
func (f *follower) find(mv untimed.Move) *sentMessage {
	for i := range f.sent {
		m := &f.sent[i]
		switch {
		case m.isGone || m.from != mv.From || m.to != mv.Node:
		case m.value == mv.Value:
			return m
		case f.FIFO:
			return nil
		}
	}
	return nil
}
