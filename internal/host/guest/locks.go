package guest

import (
	"slices"
	"strings"

	"lightcone/internal/host/kernel"
)

// lockWaits returns the goroutines of a traced run that are blocked on a lock, the earliest first.
func (d *driver) lockWaits() (waits []LockWait) {
	awaitsReaders := map[uint64]uintptr{} // the lock of each such writer, by task
	for _, t := range slices.Backward(d.tasks()) {
		g := describe(t.Handle)
		if !t.Blocked || !g.inLockCall() {
			continue
		}
		lock := kernel.Patched.LastLock(t.Handle)
		if g.State == "sync.RWMutex.Lock" {
			awaitsReaders[t.Task] = lock
		}
		waits = append(waits, LockWait{Task: t.Task, Site: d.tracer.lastSite[t.Task], Lock: lock})
	}
	kernel.Patched.HeldLocks(func(lock uintptr, task, point uint64, shared bool) {
		holder := LockHolder{Task: task, Point: point, Reads: shared}
		holder.Queued = !shared && awaitsReaders[task] == lock
		for i, w := range waits {
			// Only the first writer waits for the readers. Everyone else waits for that writer.
			isFirstWriter := awaitsReaders[w.Task] == lock
			if w.Lock != lock || shared != isFirstWriter {
				continue
			}
			if shared {
				waits[i].Holders = append(w.Holders, holder)
			} else {
				// The oldest holder comes first. Any but the last held a mutex that was overwritten or freed.
				waits[i].Holders = []LockHolder{holder}
			}
		}
	})
	return waits
}

// inLockCall reports whether a goroutine is inside a lock of package sync. Its state does not tell, since the locks of
// files have the same one.
func (g Goroutine) inLockCall() bool {
	return slices.ContainsFunc(g.Frames, func(f Frame) bool {
		return f.Function == "sync.(*Mutex).Lock" || strings.HasPrefix(f.Function, "sync.(*RWMutex).")
	})
}
