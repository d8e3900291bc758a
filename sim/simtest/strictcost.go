package simtest

import (
	"sync/atomic"

	"lightcone/sim"
)

// strictCost compares the hashing of strict mode with the other work of a hunt. It is safe for concurrent use.
type strictCost struct {
	items  atomic.Uint64 // elements of slices and entries of maps
	events atomic.Uint64 // of all runs, strict or not
}

// hashCount is an observer through which a world shares its count of hashed items.
type hashCount struct{ items *uint64 }

func (*hashCount) Wants(sim.Kind) bool          { return false }
func (*hashCount) Observe(*sim.Event)           {}
func (c *hashCount) WatchHashing(items *uint64) { c.items = items }

const (
	itemsPerEvent = 100         // hashing so many takes about as long as one event
	notableItems  = 200_000_000 // a few seconds of hashing
)

// strictAdvice returns a line if strict mode has hashed at least some items, which took most of the hunt's time, and otherwise "".
func (h *hunt) strictAdvice(least uint64) string {
	cost := &h.hunter.strictCost
	if items := cost.items.Load(); items < least || items < itemsPerEvent*cost.events.Load() {
		return ""
	}
	return "strict mode took most of the time, to hash long messages or writes; send and persist only what is new" +
		h.advise(", or set %s", "Lenient")
}
