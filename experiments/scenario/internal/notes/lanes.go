package notes

import (
	"slices"

	"lightcone/sim"
)

// lanes are the lanes of one client. An outage can add one for each operation, so they are searched in a tree.
type lanes struct {
	hasSession []bool

	// busyUntil is a segment tree with its root at 1. Node i has the minimum of nodes 2i and 2i+1. The second half has a leaf
	// for each lane, and sim.Never for those that do not exist yet.
	busyUntil []sim.Time
}

func newLanes() *lanes { return &lanes{busyUntil: []sim.Time{sim.Never, sim.Never}} }

func (l *lanes) count() int { return len(l.hasSession) }

// room returns the number of leaves.
func (l *lanes) room() int { return len(l.busyUntil) / 2 }

// earliest returns the first time at which any lane is idle.
func (l *lanes) earliest() sim.Time { return l.busyUntil[1] }

// firstIdleAt returns the first lane that is idle at a time, which must not be before the earliest.
func (l *lanes) firstIdleAt(t sim.Time) int {
	i := 1
	for i < l.room() {
		i *= 2
		if l.busyUntil[i] > t {
			i++
		}
	}
	return i - l.room()
}

// add returns a new lane, which the caller must occupy.
func (l *lanes) add() int {
	if l.count() == l.room() {
		leaves := l.busyUntil[l.room():]
		l.busyUntil = slices.Repeat([]sim.Time{sim.Never}, 2*len(l.busyUntil))
		for lane, until := range leaves {
			l.occupy(lane, until)
		}
	}
	l.hasSession = append(l.hasSession, false)
	return l.count() - 1
}

func (l *lanes) occupy(lane int, until sim.Time) {
	i := l.room() + lane
	l.busyUntil[i] = until
	for i /= 2; i >= 1; i /= 2 {
		l.busyUntil[i] = min(l.busyUntil[2*i], l.busyUntil[2*i+1])
	}
}
