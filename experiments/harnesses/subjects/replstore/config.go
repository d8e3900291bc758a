package replstore

import "time"

// Config holds the settings that replicas and clients share. Only Bug and the callbacks may be zero.
type Config struct {
	Replicas      []string      // the replicas' TCP addresses; a replica's ID is its index
	Heartbeat     time.Duration // the longest time between a leader's requests to a follower
	Election      time.Duration // a follower campaigns after one to two times this much silence
	Timeout       time.Duration // the limit for one attempt of a client
	Deadline      time.Duration // how long a client retries
	Scrub         time.Duration // the time between checks of the snapshot file
	SnapshotEvery int           // the number of entries between snapshots
	Trailing      int           // the number of entries before a snapshot that stay in the log
	Bug           Bug           // the planted bug to enable

	// OnRecover reports the last log index that a replica has found on its disk.
	OnRecover func(last int)
	// OnApply reports a replica's values after an entry or a snapshot. It must not keep the map or call the replica.
	OnApply func(index int, values map[string]string)

	hook func(point string) // lets the directed tests widen a window, or inject a fault in it
}

func (c *Config) at(point string) {
	if c.hook != nil {
		c.hook(point)
	}
}

// Bug is a planted bug.
type Bug string

// The planted bugs.
const (
	// EarlyCompaction compacts the log before the snapshot that replaces its entries is on disk.
	EarlyCompaction Bug = "early-compaction"
	// UnsyncedInstall does not sync the directory after it renames a snapshot that came from the leader.
	UnsyncedInstall Bug = "unsynced-install"
	// TornTail leaves a torn record in the log during recovery, where it hides later records from the next recovery.
	TornTail Bug = "torn-tail"
	// SyncRetry repeats a failed sync of the log, and trusts the second result.
	SyncRetry Bug = "sync-retry"
	// SplitSnapshot copies a snapshot's values and its sessions in two critical sections.
	SplitSnapshot Bug = "split-snapshot"
	// LockOrder takes two locks in the wrong order when a snapshot arrives.
	LockOrder Bug = "lock-order"
	// StaleSessions keeps a replica's old sessions when it installs a snapshot.
	StaleSessions Bug = "stale-sessions"
	// ResendAsNew gives a write a new sequence number after a reused connection turns out to be broken.
	ResendAsNew Bug = "resend-as-new"
	// EarlyRead lets a new leader serve reads before it has committed an entry of its own term.
	EarlyRead Bug = "early-read"
	// StaleWaiter keeps writes waiting when a leader learns from a response that it was deposed.
	StaleWaiter Bug = "stale-waiter"
)

// Bugs returns all planted bugs.
func Bugs() []Bug {
	return []Bug{
		EarlyCompaction, UnsyncedInstall, TornTail, SyncRetry, SplitSnapshot,
		LockOrder, StaleSessions, ResendAsNew, EarlyRead, StaleWaiter,
	}
}
