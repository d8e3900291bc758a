package sim

import "time"

// Disk models each node's durable storage as a map from keys to values, in which writes take time. A node's writes
// complete in the order in which they were issued. The random stream r is specific to one write: it is keyed by the
// seed, the node and the write's number.
type Disk interface {
	// Latency returns how long the write takes to become durable. It must not be negative.
	Latency(now Time, node NodeID, key string, value any, r *Rand) time.Duration
	// Fate returns what happens to the write if the node crashes while it is in flight.
	Fate(node NodeID, key string, value any, r *Rand) WriteFate
}

// DiskCloner is a Disk with mutable state. The world clones it at New and at Fork.
type DiskCloner interface{ CloneDisk() Disk }

// SyncingDisk is a [Disk] with a limited throughput. Its Latency is the time that one sync takes, and it does one sync at
// a time. A [Slow] or [SlowDisk] affects the syncs that begin while it is active. On any other Disk, writes overlap freely.
type SyncingDisk interface{ Syncs() SyncMode }

// SyncMode says which writes share a sync. The writes of one handler always do.
type SyncMode uint8

// The ways in which a disk can sync.
const (
	SyncParallel SyncMode = iota // syncs overlap, so a write never waits for the disk to be free
	SyncSerial                   // each handler's writes wait for a sync of their own
	SyncGroup                    // all writes that are waiting share the next sync (group commit)
)

// WriteFate is what happens in a crash to a write that is not yet durable.
type WriteFate uint8

// The possible outcomes for a write in flight.
const (
	WriteGone WriteFate = iota // lost, as if never issued
	WriteKept                  // durable, although it was never acknowledged
	WriteTorn                  // partly written: Recall returns a Torn
)

func (f WriteFate) String() string {
	switch f {
	case WriteGone:
		return "lost"
	case WriteKept:
		return "kept"
	case WriteTorn:
		return "torn"
	}
	return "fate?"
}

// Torn is the value that Recall returns after a torn write: the old value is gone and the new one is incomplete. A
// process detects it as it would detect a bad checksum. Have is the part that reached the disk: a prefix for strings
// and byte slices, and nil for other types.
type Torn struct{ Have any }

// LatentDisk is a [Disk] whose latency is uniform in [Min, Max]. In a crash, each write in flight is independently torn
// with probability Torn, otherwise kept with probability Kept, and otherwise lost. The zero LatentDisk writes
// instantly.
type LatentDisk struct {
	Min, Max   time.Duration
	Kept, Torn float64
}

// Latency samples the latency of a write.
func (d LatentDisk) Latency(_ Time, _ NodeID, _ string, _ any, r *Rand) time.Duration {
	if d.Max <= d.Min {
		return d.Min
	}
	return r.Duration(d.Min, d.Max)
}

// Fate samples the outcome of a write in flight.
func (d LatentDisk) Fate(_ NodeID, _ string, _ any, r *Rand) WriteFate {
	switch {
	case r.Bool(d.Torn):
		return WriteTorn
	case r.Bool(d.Kept):
		return WriteKept
	}
	return WriteGone
}
