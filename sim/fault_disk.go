package sim

import (
	"fmt"
	"maps"
	"slices"
)

// SlowDisk is a storage performance failure: each of the node's writes takes Factor times its normal latency. If
// several SlowDisk and [Slow] conditions are active, their factors multiply.
type SlowDisk struct {
	Name   string
	Node   NodeID
	Factor float64 // at least 1
}

// FullDisk fills the node's disk. A write blocks until there is space again, and so do the messages that wait for that
// write. The process can still read what it wrote, but the write does not become durable. A crash loses the blocked
// writes and messages.
type FullDisk struct {
	Name string
	Node NodeID
}

// LoseWrites makes the node's disk acknowledge each write, with probability P, without making it durable. The process
// can read the write from the cache until its next crash, and then finds the previous value. If Max is not 0, at most
// Max writes are lost.
type LoseWrites struct {
	Name string
	Node NodeID
	P    float64 // in (0, 1]
	Max  int     // 0 means no limit
}

// TearWrites makes the node's writes nonatomic. Each write that completes, or that a crash interrupts, while the
// condition is active is found torn after the next crash with probability P (see [Torn]). If Max is not 0, at most Max
// writes are torn.
type TearWrites struct {
	Name string
	Node NodeID
	P    float64 // in (0, 1]
	Max  int     // 0 means no limit
}

// Rot is an action that corrupts the value stored under Key, or under a random key if Key is empty. It does nothing if
// no such value is stored.
//
// By default the corruption is detected: Recall returns a [Torn]. With Undetected, the value is silently changed
// instead. A value with a method Corrupt(*Rand) Message is replaced by that method's result, as a message would be.
// A string, byte slice, int, int64, uint64 or Time has one bit flipped. Corruption of any other type is always detected.
type Rot struct {
	Node       NodeID
	Key        string
	Undetected bool
}

// LoseDisk crashes the node, if it is up, and wipes its disk, so that it restarts with no state.
type LoseDisk struct{ Node NodeID }

// Backup copies the node's durable state for a later [OldDisk].
type Backup struct{ Node NodeID }

// OldDisk crashes the node, if it is up, and restores the last [Backup] of its disk, so that it restarts with stale
// state. If there is no backup, the disk is empty.
type OldDisk struct{ Node NodeID }

func (a SlowDisk) Apply(c *Control)   { c.beginCondition(a) }
func (a FullDisk) Apply(c *Control)   { c.beginCondition(a) }
func (a LoseWrites) Apply(c *Control) { c.beginCondition(a) }
func (a TearWrites) Apply(c *Control) { c.beginCondition(a) }

func (a SlowDisk) Label() string   { return a.Name }
func (a FullDisk) Label() string   { return a.Name }
func (a LoseWrites) Label() string { return a.Name }
func (a TearWrites) Label() string { return a.Name }

func (a SlowDisk) subject() NodeID   { return a.Node }
func (a FullDisk) subject() NodeID   { return a.Node }
func (a LoseWrites) subject() NodeID { return a.Node }
func (a TearWrites) subject() NodeID { return a.Node }

func (a SlowDisk) String() string   { return format(a) }
func (a FullDisk) String() string   { return format(a) }
func (a LoseWrites) String() string { return format(a) }
func (a TearWrites) String() string { return format(a) }
func (a LoseDisk) String() string   { return format(a) }
func (a Backup) String() string     { return format(a) }
func (a OldDisk) String() string    { return format(a) }
func (a Rot) String() string        { return format(a) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a SlowDisk) Validate(nodes int) error { return validate(a, nodes) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a FullDisk) Validate(nodes int) error { return validate(a, nodes) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a LoseWrites) Validate(nodes int) error { return validate(a, nodes) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a TearWrites) Validate(nodes int) error { return validate(a, nodes) }

// Apply crashes the node and wipes its disk.
func (a LoseDisk) Apply(c *Control) { c.replaceDisk(a.Node, a, table{}) }

// Apply crashes the node and restores its backup.
func (a OldDisk) Apply(c *Control) {
	c.w.requireNode(a.Node)
	c.replaceDisk(a.Node, a, c.w.extrasOf(a.Node).store.backup.clone())
}

// Apply takes the backup.
func (a Backup) Apply(c *Control) {
	if handledByFaultScreener(c, a) {
		return
	}
	c.w.requireNode(a.Node)
	store := &c.w.extrasOf(a.Node).store
	store.backup = store.data.clone()
	c.RecordAction(a.Node, a)
}

// replaceDisk applies the action a: it crashes a node, and then replaces its durable values with data. The crash comes
// first, because it may still store writes that were in flight.
func (c *Control) replaceDisk(id NodeID, a Action, data table) {
	if handledByFaultScreener(c, a) {
		return
	}
	c.w.requireNode(id)
	c.RecordAction(id, a)
	c.w.crash(id)
	store := &c.w.extrasOf(id).store
	store.data = data
	store.lostData = true
}

// LostData reports whether a fault has ever replaced the node's disk, corrupted a value on it, or lost or torn a write that
// had been acknowledged. A write that was still in flight at a crash does not count.
func (v View) LostData(id NodeID) bool { return v.w.extras[id] != nil && v.w.extras[id].store.lostData }

// Apply corrupts a value.
func (a Rot) Apply(c *Control) {
	if handledByFaultScreener(c, a) {
		return
	}
	w := c.w
	w.requireNode(a.Node)
	c.RecordAction(a.Node, a)
	store := &w.extrasOf(a.Node).store
	r := NewRand(w.cfg.Seed, forCondition, rotting, uint64(a.Node), uint64(w.now), hashName(a.Key))
	key := a.Key
	// Sort the keys, or the choice would depend on the order of a map.
	if keys := slices.Sorted(maps.Keys(store.data.contents())); key == "" && len(keys) > 0 {
		key = keys[r.IntN(len(keys))]
	}
	v, ok := store.data.get(key)
	if !ok {
		return
	}
	var rotten any = Torn{} // a Torn is corruption that the process detects
	if a.Undetected {
		if x := corruptedCopy(v, &r); x != nil {
			rotten = x
		}
	}
	store.data.put(key, rotten, w.checksum(rotten))
	store.lostData = true
}

// corruptedCopy returns a silently corrupted copy of v, or nil if corruption of v's type is always detected. A string,
// byte slice, int, int64, uint64 or Time has one random bit flipped. A signed integer keeps its sign, an int changes only
// in the 31 low bits that it has on every platform, and a Time only in its 62 low bits.
func corruptedCopy(v any, r *Rand) any {
	switch v := v.(type) {
	case corruptible:
		return v.Corrupt(r)
	case string:
		return string(flipBit([]byte(v), r))
	case []byte:
		return flipBit(slices.Clone(v), r)
	case int:
		return v ^ 1<<r.IntN(31)
	case int64:
		return v ^ 1<<r.IntN(63)
	case uint64:
		return v ^ 1<<r.IntN(64)
	case Time:
		return v ^ 1<<r.IntN(62)
	}
	return nil
}

// flipBit flips a random bit of b in place, and returns b. An empty b has no bit to flip, so the result is then a new
// byte.
func flipBit(b []byte, r *Rand) []byte {
	if len(b) == 0 {
		return []byte{1}
	}
	b[r.IntN(len(b))] ^= 1 << r.IntN(8)
	return b
}

// fakesWrite reports whether LoseWrites or TearWrites makes the disk acknowledge the write wr without storing it. If so,
// it adds wr to the node's cache, where the process can read it until the next crash.
func (w *World) fakesWrite(id NodeID, wr *write) bool {
	keys := make(streamKeys, 0, fewConditions)
	for i := range w.faults.conditions {
		cond := &w.faults.conditions[i]
		var p float64
		torn := false
		switch a := cond.action.(type) {
		case LoseWrites:
			if a.Node == id {
				p = a.P
			}
		case TearWrites:
			if a.Node == id {
				p = a.P
				torn = true
			}
		}
		if p == 0 || cond.isUsedUp() {
			continue
		}
		keys = keys.with(cond)
		if cond.fires(p, w.writeFaultRand(id, wr, keys.last())) {
			entry := *wr
			entry.torn = torn
			store := &w.extras[id].store
			store.addCached(entry)
			return true
		}
	}
	return false
}

// tearsWrite reports whether an active TearWrites fault tears the write wr, which is in flight when its node crashes.
func (w *World) tearsWrite(id NodeID, wr *write) bool {
	keys := make(streamKeys, 0, fewConditions)
	for i := range w.faults.conditions {
		cond := &w.faults.conditions[i]
		a, ok := cond.action.(TearWrites)
		if !ok || a.Node != id || cond.isUsedUp() {
			continue
		}
		keys = keys.with(cond)
		if cond.fires(a.P, w.writeFaultRand(id, wr, keys.last())) {
			return true
		}
	}
	return false
}

// writeFaultRand returns the random stream that decides whether a condition, identified by key, affects the write wr.
func (w *World) writeFaultRand(id NodeID, wr *write, key uint64) Rand {
	return NewRand(w.cfg.Seed, forCondition, key, writing, uint64(id), wr.number)
}

// fate returns what the next crash does to a write that was acknowledged but is not durable.
func (wr *write) fate() WriteFate {
	if wr.torn {
		return WriteTorn
	}
	return WriteGone
}

// cachedValue returns the last value under key that was acknowledged but is not durable.
func (s *storage) cachedValue(key string) (any, bool) {
	for i := len(s.onlyCached) - 1; i >= 0; i-- {
		if s.onlyCached[i].key == key {
			return s.onlyCached[i].value, true
		}
	}
	return nil, false
}

// addCached records a write that was acknowledged but is not durable. It replaces earlier cached writes to the key.
// A lost write does not replace a torn one, because a crash would still expose the torn data
// (TestALostWriteDoesNotMendATornOne).
func (s *storage) addCached(entry write) {
	replaced := func(x write) bool { return x.key == entry.key && (entry.torn || !x.torn) }
	kept := slices.DeleteFunc(slices.Clone(s.onlyCached), replaced)
	s.onlyCached = append(kept, entry)
}

// dropCached forgets the cached writes to key, because a later write to key has become durable.
func (s *storage) dropCached(key string) {
	s.onlyCached = slices.DeleteFunc(slices.Clone(s.onlyCached), func(x write) bool { return x.key == key })
}

// untilDiskHasSpace is a sentinel send time for messages that wait for a write to a full disk. They leave only when the
// disk has space again.
const untilDiskHasSpace = Never

// stalled is a write (identified by number) or a message (identified by slot) that is blocked by a full disk.
type stalled struct {
	writeNumber uint64 // 0 for a message
	slot        uint32
}

// isMessage reports whether s is a message. Writes are numbered from 1.
func (s stalled) isMessage() bool { return s.writeNumber == 0 }

// stallSend blocks the message in slot i until its sender's disk has space.
func (w *World) stallSend(i uint32, id NodeID) {
	w.keepOutOfQueue(i)
	store := &w.extras[id].store
	store.stalled = append(store.stalled, stalled{slot: i})
}

// setDiskFull marks a node's disk as full or not full.
func (w *World) setDiskFull(id NodeID, full bool) {
	store := &w.extras[id].store
	store.full = full
	if !full {
		waiting := store.stalled
		store.stalled = nil
		w.releaseStalled(id, waiting)
	}
}

// ReleaseWrites lets the n oldest writes through that a [FullDisk] holds back at a node, with the messages that wait only for
// them. The disk stays full for all later writes. A program that stores the writes itself, such as package live, thus decides
// when each is durable. Call it between steps.
func (w *World) ReleaseWrites(id NodeID, n int) error {
	if !w.hasNode(id) || !w.View().DiskFull(id) {
		return fmt.Errorf("sim: ReleaseWrites of %v, want a node with a full disk", id)
	}
	return w.betweenEvents(id, func() {
		store := &w.extras[id].store
		end := 0
		for ; end < len(store.stalled) && (n > 0 || store.stalled[end].isMessage()); end++ {
			if !store.stalled[end].isMessage() {
				n--
			}
		}
		w.releaseStalled(id, store.stalled[:end])
		store.stalled = slices.Delete(store.stalled, 0, end)
	})
}

// releaseStalled goes through the oldest blocked writes and messages in order: each write begins, and each message is
// scheduled to leave once the writes before it are durable.
func (w *World) releaseStalled(id NodeID, waiting []stalled) {
	store := &w.extras[id].store
	next := 0 // an index into inFlight
	for _, item := range waiting {
		if item.isMessage() {
			// The writes that the message waits for came earlier in the list, so lastDurableAt already covers them.
			leaves := max(store.lastDurableAt, w.now)
			w.pending.queue.push(key{uint64(leaves), w.nextRank(item.slot)})
			if w.net.fifo != nil {
				w.net.fifo.link(id, w.pending.slots[item.slot].to).barrier = max(leaves, earliestBarrier)
			}
			continue
		}
		// Every blocked write is in flight, and both lists are in issue order, so one pass finds them all.
		for store.inFlight[next].number != item.writeNumber {
			next++
		}
		wr := &store.inFlight[next]
		wr.blocked = false
		w.scheduleCompletion(id, wr.number, w.durableAt(id, wr))
	}
}

// dropStalled discards the messages that are blocked by a full disk when their sender crashes. The blocked writes need
// nothing here: they are also in flight, so settleWrites loses them.
func (w *World) dropStalled(store *storage) {
	for _, item := range store.stalled {
		if item.isMessage() {
			w.freeSlot(item.slot)
		}
	}
	store.stalled = nil
}
