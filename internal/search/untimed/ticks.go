package untimed

import (
	"slices"

	"lightcone/sim"
)

// Ticks describes the longest series of timeouts that have only counted: each has changed its process and set its timer
// again, without a message, a write or a new role. Such timeouts cost as much as any other.
type Ticks struct {
	Kind   string // of the timer; see TimerKind
	InARow int    // 0 if there is no such timeout
}

// longestTicks looks through the handlers that have run. It follows no series beyond the given length.
func (t *table) longestTicks(most int) Ticks {
	var longest Ticks
	var series []*local
	for _, l := range t.locals {
		for _, timer := range l.timers {
			if timer.counter != noCounter { // it has a limit of its own, outside the bound
				continue
			}
			series = append(series[:0], l)
			next := t.afterTick(l, timer)
			for next != nil && len(series) <= most && !slices.Contains(series, next) {
				series = append(series, next)
				next = t.afterTick(next, timer)
			}
			if ticks := len(series) - 1; ticks > longest.InARow {
				longest = Ticks{Kind: TimerKind(timer.value), InARow: ticks}
			}
			if longest.InARow == most {
				return longest
			}
		}
	}
	return longest
}

// afterTick returns the state after a timeout that only counts. It returns nil if the timeout can do more, or has not run.
func (t *table) afterTick(l *local, timer *input) (next *local) {
	i, hasRun := l.find(timer)
	if !hasRun {
		return nil
	}
	for _, o := range t.outcomesOf(l.entries[i]) {
		if o.crashes() {
			continue
		}
		if o.to == nil || !slices.Contains(o.to.timers, timer) {
			return nil
		}
		sends := len(o.sends) > 0 || len(o.to.own) > len(l.own)
		writes := o.to.disk != l.disk || len(o.to.flight) > len(l.flight)
		if sends || writes || len(o.notes) > 0 || roleOf(o.to) != roleOf(l) {
			return nil
		}
		next = o.to
	}
	return next
}

// roleOf returns the role in a node's badge, or "".
func roleOf(l *local) (role string) {
	if p, ok := l.process.(sim.StatusReporter); ok {
		role, _ = p.Badge()
	}
	return role
}
