package multipaxos

import (
	"cmp"
	"fmt"

	"lightcone/protocols/classics/synod"
)

// NoOp fills a gap.
const NoOp = "no-op"

// Message wraps every message body with its ballot.
type Message struct {
	N    synod.Ballot
	Body fmt.Stringer
}

// The bodies. Slots count from 0, and are printed from 1.
type (
	// Prepare asks for a promise for all slots.
	Prepare struct{}
	// Promise answers a Prepare with the accepted proposals.
	Promise synod.Slots[synod.Proposal]
	// Accept proposes a value for a slot.
	Accept struct {
		Slot int
		V    string
	}
	// Accepted answers an Accept.
	Accepted Accept
	// Chosen announces a chosen value to the learners.
	Chosen Accept
	// Heartbeat says that the leader is alive.
	Heartbeat struct {
		// due is the leader's progress one heartbeat earlier. The messages for those slots have had a whole interval's
		// head start, so a follower that lacks one has most likely lost it.
		due progress
	}
	// Status answers a Heartbeat.
	Status struct {
		Known   int // length of the log's prefix without gaps
		Pending []string
		due     progress // copied from the Heartbeat
	}
)

// progress counts the slots that a leader has proposed, and the prefix of them that it knows to be chosen.
type progress struct{ proposed, chosen int }

func (Prepare) String() string   { return "prepare" }
func (m Accept) String() string  { return fmt.Sprintf("%d: %s?", m.Slot+1, m.V) }
func (Accepted) String() string  { return "ok" }
func (m Chosen) String() string  { return fmt.Sprintf("%d is %s", m.Slot+1, m.V) }
func (Heartbeat) String() string { return "alive" }
func (m Status) String() string  { return fmt.Sprint("knows ", m.Known) }
func (m Message) String() string { return m.Body.String() }

func (m Promise) String() string {
	s := "promise"
	for _, p := range m {
		s += " " + cmp.Or(p.V, "_")
	}
	return s
}
