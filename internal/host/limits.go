package host

import (
	"fmt"
	"time"
)

// The limits on what real code may use of the real machine. docs/reference/limits.md has the same table.
const (
	// SpinLimit is the CPU time that a cluster may use while virtual time does not advance.
	SpinLimit = 10 * time.Second
	// LongSpinLimit replaces SpinLimit under the race detector, and for ordinary tests, which often compute for long.
	LongSpinLimit = 30 * time.Second
	// WaitLimit is the real time for which a process may wait for something outside the simulation.
	WaitLimit = time.Minute
	// ExitLimit is the real time that a process gets to clean up, or to print its stacks, before it is killed.
	ExitLimit = 10 * time.Second
	// MemoryLimit is the resident memory of one node, in bytes.
	MemoryLimit int64 = 6 << 30

	LogLimit         = 512 << 20 // bytes that one incarnation of a program may log
	EventLogLimit    = 16 << 20  // bytes that a program may log in one event
	EventPacketLimit = 100_000   // packets that a program may send in one event
)

// WatchInterval is the real time between two calls to [Watchdog.Check].
const WatchInterval = 250 * time.Millisecond

// Usage is what a process has used of the real machine.
type Usage struct {
	CPU    time.Duration
	Memory int64 // bytes
	// Busy says that the process is known not to wait for anything outside the simulation. It may wait for a processor.
	Busy bool
}

// Watchdog applies the limits to one process. It counts CPU time and its own checks, and never reads a clock, so neither a
// busy machine nor a suspended one triggers it.
type Watchdog struct {
	Spin     time.Duration // such as SpinLimit
	TotalCPU time.Duration // for the whole process; 0 means no limit
	Nodes    int           // that share the process; 0 means 1

	// BlockingSpins counts the time for which the process is not busy toward Spin, and turns off WaitLimit. On the real
	// kernel, an endless loop may sleep, and so use almost no CPU time.
	BlockingSpins bool

	started  bool
	progress int64
	since    time.Duration // the CPU time when progress last changed
	waited   time.Duration // since progress last changed or the process was last busy
	blocked  time.Duration // in all, since progress last changed
}

// idleRatio is the real time per CPU time above which a process counts as waiting. Watching itself takes some CPU time.
const idleRatio = 200

// Check returns the failure of a process that has exceeded a limit, or nil. progress is any number that changes when the
// simulation advances.
func (w *Watchdog) Check(progress int64, u Usage) *Failure {
	w.waited += WatchInterval
	if !u.Busy {
		w.blocked += WatchInterval
	}
	if !w.started || progress != w.progress {
		w.started = true
		w.progress = progress
		w.since = u.CPU
		w.waited = 0
		w.blocked = 0
	}
	if u.Busy {
		w.waited = 0
	}
	used := u.CPU - w.since
	if w.BlockingSpins {
		used += w.blocked
	}
	memory := MemoryLimit * int64(max(w.Nodes, 1))
	switch {
	case u.Memory > memory:
		return OverLimit.Failure(fmt.Sprintf("the process has used %d GiB of memory", memory>>30), "")
	case used >= w.Spin:
		return SpinFailure(w.Spin)
	case w.waited >= WaitLimit && used < w.waited/idleRatio:
		return OverLimit.Failure(fmt.Sprintf("the process has waited for %v for something outside the simulation", WaitLimit), "")
	case w.TotalCPU > 0 && u.CPU > w.TotalCPU:
		return OverLimit.Failure(fmt.Sprintf("one run has used %v of CPU time; raise -timeout", w.TotalCPU), "")
	}
	return nil
}

// SpinFailure describes a process that has exceeded its spin limit.
func SpinFailure(limit time.Duration) *Failure {
	detail := fmt.Sprintf("goroutines have run for about %v of CPU time without all blocking; make the loop wait or sleep", limit)
	return Spinning.Failure("virtual time cannot advance", detail)
}
