package live

import "lightcone/sim/live/internal/codec"

// backlog has the writes that are not yet durable. It bounds the memory that they take.
//
// The engine keeps a value until a later write to its key is durable. Such replaced values are what a node holds beyond its
// state, so their bytes are limited.
type backlog struct {
	next    batch // for the next sync
	syncing batch // the sync that is in flight

	meter     codec.Meter
	sizes     map[string]int // of the latest value under each key
	stateSize int            // their sum
}

// batch is the writes of one sync.
type batch struct {
	writes   []write        // only the latest to each key, since a crash keeps or loses a batch as a whole
	indexes  map[string]int // into writes, by key
	count    int            // of all writes
	replaced int            // the bytes of the values that they replace
	largest  int            // of the largest such value
}

// The limits at which a node stops handling events until its disk has caught up.
const (
	maxUnsynced = 1 << 14 // writes
	maxReplaced = 8 << 20 // bytes
)

func (b *backlog) isFull() bool {
	// One value does not count, up to half of the state. Otherwise a server would send no heartbeats while it replaces a snapshot.
	exempt := min(max(b.next.largest, b.syncing.largest), b.stateSize/2)
	replaced := b.next.replaced + b.syncing.replaced - exempt
	return b.next.count >= maxUnsynced || replaced > maxReplaced
}

// add takes a write for the next sync. It refuses a value that would not come back as it is.
func (b *backlog) add(w write) error {
	replaced := b.sizes[w.Key]
	if err := b.addDurable(w); err != nil {
		return err
	}
	b.next.count++
	b.next.replaced += replaced
	b.next.largest = max(b.next.largest, replaced)
	if i, ok := b.next.indexes[w.Key]; ok {
		b.next.writes[i] = w
		return nil
	}
	if b.next.indexes == nil {
		b.next.indexes = map[string]int{}
	}
	b.next.indexes[w.Key] = len(b.next.writes)
	b.next.writes = append(b.next.writes, w)
	return nil
}

// addDurable counts a value as a part of the state.
func (b *backlog) addDurable(w write) error {
	size, err := b.meter.Size(w.Value)
	if err != nil {
		return err
	}
	b.stateSize -= b.sizes[w.Key]
	if w.Value == nil {
		delete(b.sizes, w.Key)
		return nil
	}
	if b.sizes == nil {
		b.sizes = map[string]int{}
	}
	b.sizes[w.Key] = size
	b.stateSize += size
	return nil
}

// beginSync returns the writes to store now. It returns nil if there are none, or if a sync is in flight.
func (b *backlog) beginSync() []write {
	if b.syncing.count > 0 {
		return nil
	}
	b.syncing = b.next
	b.next = batch{}
	return b.syncing.writes
}

// endSync returns the number of the process's writes that have become durable.
func (b *backlog) endSync() int {
	count := b.syncing.count
	b.syncing = batch{}
	return count
}
