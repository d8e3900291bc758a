package sim

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// table maps keys to a node's durable values. The zero table is empty.
//
// It replaces a Go map to suit the access pattern of logs, which keep writing new keys and read them all back in the
// same order after a restart. In a table, both operations access memory sequentially.
type table struct {
	items     []Stored   // in insertion order
	index     []uint32   // a hash table with linear probing, at most half full; a cell is 0, or the hash with 1 + an index into items in its low bits
	next      int        // the index after the item that was read last
	checksums []checksum // the checksums of the first items; the other items have the zero checksum, as all do outside strict mode
}

// Stored is a key on a node's disk, with its value. In a table, the value is nil once the key is removed.
type Stored struct {
	Key   string
	Value any
}

// get returns the value under a key.
func (s *table) get(key string) (value any, ok bool) {
	value, _ = s.getWithChecksum(key)
	return value, value != nil
}

// getWithChecksum returns the value under a key, or nil, and its checksum.
func (s *table) getWithChecksum(key string) (value any, sum checksum) {
	at := s.next // a log is read back in order, so try the item after the last one before hashing the key
	if at >= len(s.items) || s.items[at].Key != key {
		if at = s.indexOf(key); at < 0 {
			return nil, checksum{}
		}
	}
	s.next = at + 1
	return s.items[at].Value, s.checksumAt(at)
}

// fewItems is the size up to which comparing all keys is faster than hashing one. Properties read such tables at every step.
const fewItems = 4

// indexOf returns the index of a key in items, or -1.
func (s *table) indexOf(key string) int {
	if len(s.items) > fewItems {
		at, _ := s.find(key, hashKey(key))
		return at
	}
	for at := range s.items {
		if s.items[at].Key == key {
			return at
		}
	}
	return -1
}

// checksumAt returns the checksum of items[at].
func (s *table) checksumAt(at int) checksum {
	if at < len(s.checksums) {
		return s.checksums[at]
	}
	return checksum{}
}

// setChecksum stores the checksum of items[at]. It extends checksums only for a value that has mutable parts.
func (s *table) setChecksum(at int, sum checksum) {
	if at >= len(s.checksums) && sum.parts == nil { // nothing in the value can change, so the zero checksum will do
		return
	}
	for len(s.checksums) <= at {
		s.checksums = append(s.checksums, checksum{})
	}
	s.checksums[at] = sum
}

// put sets the value under a key, with its checksum for strict mode. A nil value removes the key.
func (s *table) put(key string, value any, sum checksum) {
	hash := hashKey(key)
	switch at, cell := s.find(key, hash); {
	case at >= 0: // the key exists; if it is being removed, it keeps its item until the next rebuild
		s.items[at].Value = value
		s.setChecksum(at, sum)
	case value == nil: // there is nothing to remove
	case 2*len(s.items) == len(s.index): // the index must stay at most half full
		s.rebuild()
		s.put(key, value, sum)
	default:
		s.items = append(s.items, Stored{key, value})
		// The cell's high bits come from the hash, and its low bits hold 1 + the item's index.
		s.index[cell] = hash&^uint32(len(s.index)-1) | uint32(len(s.items))
		s.setChecksum(len(s.items)-1, sum)
	}
}

// find returns the index of a key in items, and its cell in the hash index. If the key is absent, it returns -1 and the
// free cell for the key. A cell holds the high bits of the hash, and 1 + the index of the item in its low bits; 0 means
// free.
func (s *table) find(key string, hash uint32) (at int, cell uint32) {
	if len(s.index) == 0 { // the table is empty, or a model checker's Stage.Place has made it without an index
		return slices.IndexFunc(s.items, func(x Stored) bool { return x.Key == key }), 0
	}
	mask := uint32(len(s.index) - 1) // masks the low bits, since the length is a power of two
	for cell = hash & mask; s.index[cell] != 0; cell = (cell + 1) & mask {
		entry := s.index[cell]
		sameHash := entry&^mask == hash&^mask
		item := entry&mask - 1
		if sameHash && s.items[item].Key == key {
			return int(item), cell
		}
	}
	return -1, cell
}

// rebuild discards removed keys and makes room for at least twice the remaining keys. A table with more than 64 keys is
// probably a log that keeps growing, so it gets room for at least 1,024 at once.
func (s *table) rebuild() {
	const (
		logLikeCapacity = 256 // what more than 64 keys need
		minLogCapacity  = 1024
	)
	old := *s
	live := 0
	for _, x := range old.items {
		if x.Value != nil {
			live++
		}
	}
	capacity := 1 << bits.Len(uint(max(1, 2*live-1))) // the smallest power of two that is at least 2*live, and at least 2
	if logLikeCapacity <= capacity && capacity < minLogCapacity {
		capacity = minLogCapacity
	}
	*s = table{items: make([]Stored, 0, capacity), index: make([]uint32, 2*capacity)} // the index stays at most half full
	for at, x := range old.items {
		s.put(x.Key, x.Value, old.checksumAt(at))
	}
}

// contents returns the values as a map. Compare or fingerprint this map rather than the table, whose layout depends on
// its history.
func (s *table) contents() map[string]any {
	m := make(map[string]any, len(s.items))
	for _, x := range s.items {
		if x.Value != nil {
			m[x.Key] = x.Value
		}
	}
	return m
}

// clone returns an independent table. The values are immutable, so the two tables share them.
func (s *table) clone() table {
	return table{items: slices.Clone(s.items), index: slices.Clone(s.index), checksums: slices.Clone(s.checksums)}
}

// hashKey returns the hash of a table's key. It reads eight bytes at a time, and the last eight may overlap the previous
// ones.
func hashKey(key string) uint32 {
	if len(key) < 8 {
		var packed uint64
		for i := range len(key) {
			packed = packed<<8 | uint64(key[i])
		}
		return uint32(mix(packed))
	}
	h := uint64(len(key))
	for rest := key; len(rest) > 8; rest = rest[8:] {
		h = mix(h + binary.LittleEndian.Uint64([]byte(rest[:8])))
	}
	return uint32(mix(h + binary.LittleEndian.Uint64([]byte(key[len(key)-8:]))))
}
