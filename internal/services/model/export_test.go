package services

import "lightcone/sim"

// TrackedAttempts returns the number of attempts that the calls of an instance have on their lists.
func TrackedAttempts(b *Books, id sim.NodeID) (n int) {
	for c := range b.recorders[id].process.calls.all() {
		for l := c.is.attempts; l != nil; l = l.rest {
			n++
		}
	}
	return n
}

// StoredMessages returns the number of messages that the queues are delivering, without those that a crash brought back
// after their fate was counted.
func StoredMessages(b *Books) (n int) {
	for _, d := range b.recorders {
		if d.process == nil {
			continue
		}
		for c := range d.process.calls.all() {
			if d.unsettled[messageID{c.is.letter.receipt, c.is.edge.link}] {
				n++
			}
		}
	}
	return n
}
