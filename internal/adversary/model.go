package adversary

import (
	"time"

	"lightcone/sim"
)

// Model is what a protocol assumes. The zero Model assumes nothing: messages may be lost, delayed, reordered and
// duplicated, clocks may jump forward, and any number of servers may crash and restart.
type Model struct {
	// Probe, if not nil, observes the runs that study the protocol before the first seed.
	Probe sim.Observer

	ReliableLinks bool // a message to a node that is up is never lost
	FIFOLinks     bool // no message overtakes an earlier one on its link
	NoDuplicates  bool

	NoCrashes  bool
	NoRestarts bool
	NeverCrash []sim.NodeID
	Servers    int                             // the nodes from this one on are clients, which never crash; 0 means that there are none
	MaxDown    int                             // 0 means no limit
	Recovering func(sim.View, sim.NodeID) bool // whether a node that is up still counts as down; may be nil

	BoundedClocks bool

	TimeScale time.Duration // replaces Profile.Long if IsTimeScale accepts it

	Scope *Scope // further limits; may be nil
}

// IsTimeScale reports whether faults can be timed by a length: it is from a microsecond to 30 days.
func IsTimeScale(d time.Duration) bool { return d >= shortestTimer && d <= longestTimer }
