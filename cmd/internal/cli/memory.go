package cli

import (
	"fmt"
	"os"
	"runtime/debug"
	"sync/atomic"

	"lightcone/internal/text/prose"
)

// GOGC settings, and the thresholds that select them. Most runs have a live heap of a few megabytes and make a lot of
// garbage. Simulations with very many nodes have a large live heap and make little.
const (
	GarbageOfHunts = 1200 // many small runs whose results are discarded
	GarbageOfMany  = 500  // many small runs
	GarbageUsual   = 100  // long runs, or sweeps that keep the records of many runs
	GarbageOfBig   = 25   // large simulations, one per core
	SmallWorld     = 100
	BigWorld       = 100_000
	longHeap       = 64 << 20 // a run with a live heap of this many bytes counts as long
)

// SetGCPercent sets the garbage collection target percentage, unless the user has set GOGC.
func SetGCPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}

// memory tracks the memory use of concurrent runs against the machine's free memory.
type memory struct {
	free   uint64 // bytes free at the start; 0 if unknown
	source string // the limit that sets free
	Runs   int    // the number of concurrent runs
	live   func() uint64
	most   atomic.Uint64 // the peak live heap, in bytes
	spared atomic.Bool   // whether GOGC has been lowered for long runs
}

// newMemory measures free memory and sets the runtime's soft memory limit to 90 % of it, unless GOMEMLIMIT is the
// tightest limit.
func newMemory(runs int) *memory {
	a := freeMemory()
	m := &memory{free: a.bytes, source: a.source, Runs: runs, live: heldBytes}
	if m.free > 0 && a.source != chosenLimit {
		debug.SetMemoryLimit(int64(m.free / 10 * 9))
	}
	return m
}

// room returns the number of bytes that runs may keep live. The other half of free memory is reserved for garbage and
// for the checks and files at the end.
func (m *memory) room() uint64 { return m.free / 2 }

// available says how much memory runs may keep live, and which limit is the cause.
func (m *memory) available() string {
	return fmt.Sprintf("only %s is available (half of %s)", RoughSize(float64(m.room())), m.source)
}

// RoomFor returns an error if the given number of concurrent runs will not fit in memory. It assumes that each needs as
// much as the largest of the sequential runs so far.
func (m *memory) RoomFor(name string, runs int) error {
	each := m.most.Load()
	if m.free == 0 || each < longHeap || uint64(runs)*each <= m.room() {
		return nil
	}
	return fmt.Errorf("lightcone: one run of %s needs %s of memory, so %s at once need %s, want at most %s: use --workers %d, or --yes to run it anyway",
		name, RoughSize(float64(each)), prose.Count(runs, "run"), RoughSize(float64(runs)*float64(each)), RoughSize(float64(m.room())), max(1, m.room()/each))
}

// look samples the live heap and reports whether it fits.
func (m *memory) look() (held uint64, fits bool) {
	held = m.live()
	for most := m.most.Load(); held > most && !m.most.CompareAndSwap(most, held); most = m.most.Load() {
	}
	if held > longHeap*uint64(m.Runs) && !m.spared.Swap(true) && os.Getenv("GOGC") == "" {
		if was := debug.SetGCPercent(GarbageUsual); was < GarbageUsual {
			debug.SetGCPercent(was)
		}
	}
	return held, m.free == 0 || held <= m.room()
}
