package command

import (
	"fmt"
	"os"
	"runtime/debug"
	"sync/atomic"

	"lightcone/experiments/sweep"
)

// How often garbage is collected: when the heap has grown by so many percent. Most runs live on a few megabytes and make
// much garbage; worlds of very many nodes are large themselves and make little.
const (
	garbageOfHunts = 1200 // many small runs, of which nothing is kept
	garbageOfMany  = 400  // percent: many small runs
	garbageUsual   = 100  // records of many runs beside them, and long runs
	garbageOfBig   = 25   // large worlds, one for each core
	smallWorld     = 100
	bigWorld       = 100_000
	longHeap       = 64 << 20 // bytes that a run holds from which on it is a long one
)

// collect sets how often garbage is collected, unless the user has.
func collect(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}

// spareMemory collects garbage as often as the worlds and the records of a sweep want.
func spareMemory(s *sweep.Sweep) {
	switch {
	case s.Population() >= bigWorld:
		collect(garbageOfBig)
	case s.Extent().Most >= mostRuns/10:
		collect(garbageUsual)
	}
}

// memory keeps what runs hold within what the machine has. Runs that are made at once share it.
type memory struct {
	free   uint64 // bytes there were at the start; 0: nobody knows
	runs   int    // how many runs are made at once
	live   func() uint64
	most   atomic.Uint64 // bytes held at once
	spared atomic.Bool   // garbage is collected as often as long runs want
}

// newMemory bounds the memory of the program by what is free.
func newMemory(runs int) *memory {
	m := &memory{free: freeMemory(), runs: runs, live: heldBytes}
	if m.free > 0 && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(int64(m.free / 10 * 9))
	}
	return m
}

// room is how much runs may hold while they last. The other half is for garbage, and for the checks and the files at the
// end.
func (m *memory) room() uint64 { return m.free / 2 }

// roomFor reports that so many runs at once will not fit, if each holds as much as one of those so far, which were made one
// by one.
func (m *memory) roomFor(name string, runs int) error {
	each := m.most.Load()
	if m.free == 0 || each < longHeap || uint64(runs)*each <= m.room() {
		return nil
	}
	return fmt.Errorf("lightcone: a run of %s needs %s of memory, and %s at once %s, want at most %s: --workers %d fits; --yes runs it all the same",
		name, space(float64(each)), many(runs, "run"), space(float64(runs)*float64(each)), space(float64(m.room())), max(1, m.room()/each))
}

// look takes down what is held now, and reports whether there is room for it.
func (m *memory) look() (held uint64, fits bool) {
	held = m.live()
	for most := m.most.Load(); held > most && !m.most.CompareAndSwap(most, held); most = m.most.Load() {
	}
	if held > longHeap*uint64(m.runs) && !m.spared.Swap(true) && os.Getenv("GOGC") == "" {
		if was := debug.SetGCPercent(garbageUsual); was < garbageUsual {
			debug.SetGCPercent(was)
		}
	}
	return held, m.free == 0 || held <= m.room()
}
