package simfs

import (
	"math"
	"slices"
	"syscall"
)

// No method in this file blocks. A lock that is not available gives EWOULDBLOCK, and the caller may try again later.

// Lock is flock(2). As on Linux, a failed conversion loses the lock that the file held.
func (f *File) Lock(how int) error {
	how &^= lockNonblocking
	switch {
	case how != lockShared && how != lockExclusive && how != lockRelease:
		return syscall.EINVAL
	case f.closed || how != lockRelease && !f.readable() && !f.writable():
		return syscall.EBADF
	}
	f.unlock()
	if how == lockRelease {
		return nil
	}
	if f.usage.locks > 0 && (f.usage.exclusive || how == lockExclusive) {
		return syscall.EWOULDBLOCK
	}
	f.lock = how
	f.usage.locks++
	f.usage.exclusive = how == lockExclusive
	return nil
}

func (f *File) unlock() {
	if f.lock != 0 {
		f.lock = 0
		f.usage.locks--
	}
}

// RecordLock is a lock of fcntl(2) on the bytes from Start up to End. These locks are independent of those of flock.
type RecordLock struct {
	Start, End int64
	Exclusive  bool
	// OfProcess says that the node's process owns the lock, as with F_SETLK. Otherwise the open file does (F_OFD_SETLK).
	OfProcess bool
}

type heldLock struct {
	RecordLock
	owner *File // nil for the process
}

func (f *File) ownerOf(l RecordLock) *File {
	if l.OfProcess {
		return nil
	}
	return f
}

// Conflict returns a lock of another owner that would block l.
func (f *File) Conflict(l RecordLock) (RecordLock, bool) {
	for _, held := range f.usage.records {
		overlaps := held.Start < l.End && l.Start < held.End
		if overlaps && held.owner != f.ownerOf(l) && (held.Exclusive || l.Exclusive) {
			return held.RecordLock, true
		}
	}
	return RecordLock{}, false
}

// LockRecord takes a lock, which replaces those of its owner on the same bytes.
func (f *File) LockRecord(l RecordLock) error {
	if l.Exclusive && !f.writable() || !l.Exclusive && !f.readable() {
		return syscall.EBADF
	}
	if _, blocked := f.Conflict(l); blocked {
		return syscall.EWOULDBLOCK
	}
	f.UnlockRecord(l)
	f.usage.insert(heldLock{l, f.ownerOf(l)})
	return nil
}

// insert adds a lock that overlaps no other of its owner. F_GETLK shows two things that Linux does here: it merges
// adjacent locks of one owner and mode, and it keeps each owner's locks in the order of their bytes.
func (u *usage) insert(l heldLock) {
	u.records = slices.DeleteFunc(u.records, func(held heldLock) bool {
		adjacent := held.End == l.Start || held.Start == l.End
		if !adjacent || held.owner != l.owner || held.Exclusive != l.Exclusive {
			return false
		}
		l.Start = min(l.Start, held.Start)
		l.End = max(l.End, held.End)
		return true
	})
	i := slices.IndexFunc(u.records, func(held heldLock) bool { return held.owner == l.owner && held.Start > l.Start })
	if i < 0 {
		i = len(u.records)
	}
	u.records = slices.Insert(u.records, i, l)
}

// UnlockRecord releases the bytes of l from the locks of its owner.
func (f *File) UnlockRecord(l RecordLock) { f.unlockRecords(f.ownerOf(l), l.Start, l.End) }

// UnlockProcess releases the process's locks on the file, as closing any of its descriptors does.
func (f *File) UnlockProcess() { f.unlockRecords(nil, 0, math.MaxInt64) }

func (f *File) unlockRecords(owner *File, start, end int64) {
	var kept []heldLock
	for _, held := range f.usage.records {
		if held.owner != owner {
			kept = append(kept, held)
			continue
		}
		before, after := held, held
		before.End = min(held.End, start)
		after.Start = max(held.Start, end)
		kept = append(kept, before, after)
	}
	f.usage.records = slices.DeleteFunc(kept, func(l heldLock) bool { return l.Start >= l.End })
}
