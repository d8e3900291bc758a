package sim

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// shelf is the durable values of a node by their keys. The zero shelf is empty.
//
// It stands where a map would, because of how logs use a disk: they write ever new keys, and a recovery reads all of them
// in the same order. Here both go through memory in a straight line.
type shelf struct {
	items []item   // in the order in which keys first came
	index []uint32 // by hash, probed linearly, at most half full: 0, or the hash with 1 + a place in items for its low bits
	next  int      // the place after the one that was read last
}

// item is a key with its value, which is nil once the key is removed.
type item struct {
	key   string
	value any
}

// get returns the value under a key.
func (s *shelf) get(key string) (value any, ok bool) {
	at := s.next
	if at >= len(s.items) || s.items[at].key != key {
		if at, _ = s.find(key, hashKey(key)); at < 0 {
			return nil, false
		}
	}
	s.next = at + 1
	return s.items[at].value, s.items[at].value != nil
}

// put sets the value under a key; nil removes the key.
func (s *shelf) put(key string, value any) {
	hash := hashKey(key)
	switch at, cell := s.find(key, hash); {
	case at >= 0:
		s.items[at].value = value
	case value == nil:
	case 2*len(s.items) == len(s.index):
		s.rebuild()
		s.put(key, value)
	default:
		s.items = append(s.items, item{key, value})
		s.index[cell] = hash&^uint32(len(s.index)-1) | uint32(len(s.items))
	}
}

// find returns the place of a key in items, or -1 and the cell of the index that is free for the key.
func (s *shelf) find(key string, hash uint32) (at int, cell uint32) {
	if len(s.index) == 0 {
		return -1, 0
	}
	low := uint32(len(s.index) - 1)
	for cell = hash & low; s.index[cell] != 0; cell = (cell + 1) & low {
		if x := s.index[cell]; x&^low == hash&^low && s.items[x&low-1].key == key {
			return int(x&low - 1), cell
		}
	}
	return -1, cell
}

// rebuild forgets the keys that were removed, and makes room for at least as many more as are left. What looks like
// a log skips some sizes.
func (s *shelf) rebuild() {
	left := slices.DeleteFunc(s.items, func(x item) bool { return x.value == nil })
	room := 1 << bits.Len(uint(max(1, 2*len(left)-1)))
	if 256 <= room && room < 1024 {
		room = 1024
	}
	*s = shelf{items: make([]item, 0, room), index: make([]uint32, 2*room)}
	for _, x := range left {
		s.put(x.key, x.value)
	}
}

// contents returns the values by their keys. Compare or fingerprint these, not the shelf, which also shows how it came to be.
func (s *shelf) contents() map[string]any {
	m := make(map[string]any, len(s.items))
	for _, x := range s.items {
		if x.value != nil {
			m[x.key] = x.value
		}
	}
	return m
}

func (s *shelf) clone() shelf {
	return shelf{items: slices.Clone(s.items), index: slices.Clone(s.index)}
}

// hashKey looks at eight bytes at a time, of which the last may overlap with those before.
func hashKey(key string) uint32 {
	if len(key) < 8 {
		return uint32(hashName(key))
	}
	h := uint64(len(key))
	for rest := key; len(rest) > 8; rest = rest[8:] {
		h = mix(h + binary.LittleEndian.Uint64([]byte(rest[:8])))
	}
	return uint32(mix(h + binary.LittleEndian.Uint64([]byte(key[len(key)-8:]))))
}
