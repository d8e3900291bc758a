package untimed

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// disk is the durable values of a node. It is immutable.
type disk struct {
	hash   uint64 // the sum of the writes' hashes
	items  []sim.Stored
	writes []*write // that stored the items; both are sorted by key
}

// write is a call of Env.Persist.
type write struct {
	hash      uint64
	valueHash uint64
	sim.Stored
}

// write returns the table's write of a value.
func (t *table) write(key string, value any) *write {
	valueHash := t.prints.Of(value)
	h := hash(t.prints.Of(key), valueHash)
	w := t.writes[h]
	if w == nil {
		w = &write{h, valueHash, sim.Stored{Key: key, Value: t.immutable(value)}}
		t.writes[h] = w
		t.bytes += inputBytes
	}
	return w
}

// written returns the disk after a write.
func (t *table) written(d *disk, w *write) *disk {
	i, found := slices.BinarySearchFunc(d.items, w.Key, func(x sim.Stored, key string) int { return strings.Compare(x.Key, key) })
	h := d.hash
	end := i
	if found {
		h -= d.writes[i].hash
		end++
	}
	var added []*write
	if w.Value != nil {
		h += w.hash
		added = []*write{w}
	}
	if known := t.disks[h]; known != nil {
		return known
	}

	next := &disk{hash: h, writes: slices.Concat(d.writes[:i], added, d.writes[end:])}
	next.items = make([]sim.Stored, len(next.writes))
	for i, w := range next.writes {
		next.items[i] = w.Stored
	}
	t.disks[h] = next
	t.bytes += 100 + 40*int64(len(next.items))
	return next
}

// torn returns what a crash leaves of a write that it tears.
func (t *table) torn(w *write) *write {
	var have any
	switch w.Value.(type) {
	case string:
		have = ""
	case []byte:
		have = []byte{}
	}
	if have != nil {
		t.noteBlindSpot("a torn write of a %T can leave any prefix of it, but only the empty one was tried", have)
	}
	return t.write(w.Key, sim.Torn{Have: have})
}
