package network

import (
	"fmt"

	"lightcone/sim"
)

// Breach is a message that violated a [Claim].
type Breach struct {
	Claim     Claim
	Message   sim.MessageName
	Sent      sim.Time
	Due       sim.Time  // sim.Never if the claim has no bound
	Arrived   sim.Time  // sim.Never if it did not arrive
	Cause     sim.Cause // why the network lost a copy, or sim.Delivered if it lost none
	Overtaker uint64    // for a FIFO violation, the Send record of the message that overtook it; otherwise 0

	record uint64 // its Send record
}

// Error names the message, when it was sent, what happened to it, and what the claim requires.
func (b *Breach) Error() string {
	return fmt.Sprintf("network: %v, sent at %v, %s: the run was not %v", b.Message, b.Sent, b.fate(), b.Claim)
}

// arrived records the arrival time of m if m is the overdue message that b reports.
func (b *Breach) arrived(m *certified, now sim.Time) {
	if b.record == m.record && b.Arrived == sim.Never {
		b.Arrived = now
	}
}

func (b *Breach) fate() string {
	switch {
	case b.Overtaker != 0:
		return fmt.Sprintf("arrived at %v, want it before the message sent in event %d", b.Arrived, b.Overtaker)
	case b.Arrived != sim.Never:
		return fmt.Sprintf("arrived at %v, want %s", b.Arrived, b.want())
	case b.Cause != sim.Delivered:
		return fmt.Sprintf("was lost (%v), want it delivered %s", b.Cause, b.want())
	}
	return fmt.Sprintf("did not arrive, want it %s", b.want())
}

func (b *Breach) want() string {
	if b.Due == sim.Never {
		return "eventually"
	}
	return fmt.Sprintf("by %v", b.Due)
}

// Tally counts the messages that a [Certifier] has seen.
type Tally struct {
	Sent    int // all messages
	Arrived int // messages of which at least one copy arrived
	Excused int // messages lost in a way that the claim allows, or through a process failure
	Open    int // the rest: in flight, waiting at a paused node, or in breach
}

// Tally returns the counts so far.
func (c *Certifier) Tally() Tally {
	t := Tally{Sent: len(c.sent)}
	for i := range c.sent {
		switch m := &c.sent[i]; {
		case m.arrived:
			t.Arrived++
		case m.excused:
			t.Excused++
		default:
			t.Open++
		}
	}
	return t
}
