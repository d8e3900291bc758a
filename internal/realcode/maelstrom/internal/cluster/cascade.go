package cluster

import (
	"fmt"
	"hash/fnv"
	"slices"

	"lightcone/sim/check/jepsen"
)

// A cascade multiplies without bound if it exceeds all three of these limits. Each alone is normal: a node that catches
// up sends many messages at once, a heartbeat is repeated forever, and a broadcast travels far.
const (
	multiplyingHops     = 8    // from the cause of the cascade to its latest message
	multiplyingInFlight = 2000 // messages that were sent, and neither read nor lost
	multiplyingRepeats  = 200  // of one request on one link
)

// outputCause is the message that caused the output of a step. It is nil after a timer.
type outputCause struct {
	*Message
	isCertain bool // the node read no other message in that step
}

// causeAmong chooses the cause from the messages that a node has read in one step. It takes the one with the fewest hops,
// so that a cascade never seems deeper than it is.
func causeAmong(messages []*Message) outputCause {
	if len(messages) == 0 {
		return outputCause{}
	}
	nearest := slices.MinFunc(messages, func(a, b *Message) int { return a.hops - b.hops })
	return outputCause{Message: nearest, isCertain: len(messages) == 1}
}

// follow adds a node's message to the cascade of its cause, which may be nil. It reports whether the message shows that
// the cascade multiplies without bound.
func (m *Message) follow(cause *Message) bool {
	if m.Dest[0] != 'n' {
		return false
	}
	if cause == nil || cause.cascade == nil {
		m.cascade = &cascade{inFlight: 1}
		return false
	}
	c := cause.cascade
	m.cascade = c
	m.hops = cause.hops + 1
	c.inFlight++
	if m.hops < multiplyingHops || c.inFlight < multiplyingInFlight {
		return false
	}
	content := m.decode()
	if content["in_reply_to"] != nil {
		return false // the acknowledgments of different requests look alike
	}
	delete(content, "msg_id")
	h := fnv.New64a()
	fmt.Fprintln(h, m.Src, m.Dest, jepsen.Text(content))
	if c.repeats == nil {
		c.repeats = map[uint64]int{}
	}
	c.repeats[h.Sum64()]++
	return c.repeats[h.Sum64()] >= multiplyingRepeats
}

// landed takes a message that was read or lost out of the count of its cascade.
func (m *Message) landed() {
	if m.cascade != nil {
		m.cascade.inFlight--
	}
}

// kind returns the type of a message, for use in a sentence.
func (m *Message) kind() string { return quoted([]byte(jepsen.Text(m.decode()["type"]))) }
