package untimed

import (
	"slices"

	"lightcone/sim"
)

// Deed is the type of a [Move].
type Deed uint8

// The types of moves.
const (
	Start    Deed = iota // a node starts or restarts
	Deliver              // a message arrives from another node
	Own                  // a node handles its oldest message to itself
	Timeout              // a timer fires
	Complete             // a node's oldest write in flight becomes durable
	Crash                // a node crashes between two handlers
	Lose                 // a message is lost; so is any other that never arrives
)

// CanOvertake reports whether such a move competes with a node's messages to itself.
func (d Deed) CanOvertake() bool { return d == Deliver || d == Timeout || d == Complete }

// Move is one step of a counterexample. It identifies a message or a timer by its contents, so it keeps its meaning when
// other moves are left out.
type Move struct {
	Do   Deed
	Node sim.NodeID
	From sim.NodeID // the sender of a message

	Value     uint64 // the hash of the message or of the timer's tag, from a sim.Fingerprinter
	Rank      int    // see FindTimer
	Duplicate bool   // the message also stays in flight
	Overtakes bool   // the move comes before a message that the node has sent to itself

	Choices    sim.Choices
	CrashAfter int             // the number of the handler's effects after which the node crashes, or NoCrash
	Fates      []sim.WriteFate // of the writes in flight at a crash
}

// counterexample returns the moves to the search's failure.
func (s *search) counterexample() (moves []Move) {
	f := s.failure
	s.failure = nil
	steps := f.steps
	var child state
	for at := f.parent; at != noParent; {
		parent, _ := s.store.load(at, &child, s.checker)
		steps = append(s.stepsBetween(parent, &child), steps...)
		at = parent
	}
	for _, x := range steps {
		moves = append(moves, x.move())
	}
	return moves
}

// stepsBetween returns the steps from a stored state to one of its successors. To save memory they were not stored, so it
// expands the parent again.
func (s *search) stepsBetween(parent address, child *state) (steps []step) {
	found := false
	s.visit = func(st *state) {
		if !found && s.isSame(st, child) {
			found = true
			steps = slices.Clone(s.steps)
		}
	}
	for price := 0; !found && price <= maxPrice+s.Crashes; price++ {
		s.expand(parent, price)
		s.failure = nil // a successor that was not needed before may fail too
	}
	return steps
}

// isSame reports whether a successor is the one that was stored. It may now keep a message that was discarded back then.
func (s *search) isSame(successor, stored *state) bool {
	if s.discards == nil {
		return s.exactHash(successor) == s.exactHash(stored)
	}
	missing := stored.net
	for _, m := range successor.net {
		if len(missing) > 0 && missing[0] == m {
			missing = missing[1:]
		}
	}
	return len(missing) == 0 && successor.monitor == stored.monitor && successor.spent == stored.spent &&
		slices.Equal(successor.nodes, stored.nodes)
}

func (x step) move() Move {
	in := x.input
	mv := Move{Do: in.do, Node: in.node, From: in.from, Value: in.valueHash, Rank: in.rank, Duplicate: x.isDuplicate, CrashAfter: NoCrash}
	mv.Overtakes = x.overtakes
	if x.isLost {
		mv.Do = Lose
	}
	if o := x.outcome; o != nil {
		mv.Choices = o.choices
		mv.CrashAfter = max(o.crashAfter, NoCrash)
		mv.Fates = o.fates
	}
	return mv
}
