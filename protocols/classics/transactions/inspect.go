package transactions

import (
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the committed values and the lock table. A lock reads "A1 S(x)" if it is shared, and "A1 X(x)" if exclusive.
func (s *Shard) Inspect() sim.State {
	var held, waiting, values []string
	var state sim.State
	for i, l := range s.locks {
		mode := 'S'
		if l.Exclusive {
			mode = 'X'
		}
		switch text := fmt.Sprintf("%v %c(%c)", l.Txn, mode, l.Key); {
		case !l.granted:
			if waiting = append(waiting, text); len(waiting) == 1 {
				state.Summary = fmt.Sprintf("cannot grant %v a lock on %c until %v ends", l.Txn, l.Key, s.blockers(i)[0])
			}
		case !l.Short:
			held = append(held, text)
		}
	}
	var seen [256]bool
	for _, w := range slices.Backward(s.Installed) {
		if !seen[w.Key] {
			seen[w.Key], values = true, append(values, fmt.Sprintf("%c=%d", w.Key, w.Version.Value))
		}
	}
	slices.Sort(values)
	state.Fields = brief.Fields("committed", brief.List(values), "locks", brief.List(held), "waiting", brief.List(waiting))
	return state
}

// Inspect shows the transaction's operations, and how many of them are done.
func (c *Client) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("commits", fmt.Sprint(max(c.Txn.Number-1, 0), " of ", c.Each))}
	if c.finished() {
		return s
	}
	s.Fields = append(s.Fields, brief.Fields("operations", brief.List(c.program), "done", len(c.done))...)
	if c.Txn.Attempt > 0 {
		s.Summary = fmt.Sprintf("was chosen as the victim of a deadlock, and restarted the transaction as %v", c.Txn)
	}
	return s
}
