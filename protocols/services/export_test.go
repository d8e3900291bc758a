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
