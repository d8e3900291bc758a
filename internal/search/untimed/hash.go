package untimed

// hash mixes some words, in order.
func hash(words ...uint64) (h uint64) {
	for _, w := range words {
		h = mix(h + w + 0x9e3779b97f4a7c15)
	}
	return h
}

// mix is the finalizer of SplitMix64.
func mix(h uint64) uint64 {
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// hashSet is a set of hashes, with open addressing. It takes a third of the memory of a map.
type hashSet struct {
	cells []uint64 // 0 marks a free cell; the length is a power of two
	size  int
}

// add adds a hash, and reports whether it is new.
func (s *hashSet) add(h uint64) bool {
	if 4*s.size >= 3*len(s.cells) {
		s.grow()
	}
	h = max(h, 1)
	cell := s.find(h)
	if *cell == h {
		return false
	}
	*cell = h
	s.size++
	return true
}

// find returns the cell that holds h, or the free cell where it belongs.
func (s *hashSet) find(h uint64) *uint64 {
	mask := uint64(len(s.cells) - 1)
	i := h & mask
	for s.cells[i] != 0 && s.cells[i] != h {
		i = (i + 1) & mask
	}
	return &s.cells[i]
}

func (s *hashSet) grow() {
	old := s.cells
	s.cells = make([]uint64, max(256, 2*len(old)))
	for _, h := range old {
		if h != 0 {
			*s.find(h) = h
		}
	}
}

func (s *hashSet) bytes() int64 { return 8 * int64(len(s.cells)) }

// cache maps hashes to values, and forgets a value when another one needs its cell.
type cache[V any] struct {
	cells []cell[V] // the length is a power of two
	puts  int
}

type cell[V any] struct {
	key   uint64
	value V
}

const maxCacheCells = 1 << 21

func (c *cache[V]) get(key uint64) (value V, ok bool) {
	if len(c.cells) == 0 {
		return value, false
	}
	cell := &c.cells[key&uint64(len(c.cells)-1)]
	if cell.key != key {
		return value, false
	}
	return cell.value, true
}

func (c *cache[V]) put(key uint64, value V) {
	c.puts++
	if 2*c.puts > len(c.cells) && len(c.cells) < maxCacheCells {
		old := c.cells
		c.cells = make([]cell[V], max(256, 2*len(old)))
		for _, x := range old {
			if x.key != 0 {
				c.cells[x.key&uint64(len(c.cells)-1)] = x
			}
		}
	}
	c.cells[key&uint64(len(c.cells)-1)] = cell[V]{key, value}
}
