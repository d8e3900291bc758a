package simfs

import (
	"maps"
	"slices"
)

const (
	pageSize    = 4096
	maxFileSize = 1<<44 - pageSize // as on ext4
)

// content holds the bytes of a regular file. Bytes below size that no page stores are zero.
type content struct {
	size  int64
	pages map[int64]page // by offset divided by pageSize; they store no bytes at or beyond size
}

type page struct {
	data   []byte // at most pageSize bytes
	shared bool   // data belongs to a frozen tree or to the journal, and must be copied before a write
}

// clone returns a copy-on-write copy. The original must not change afterward.
func (c *content) clone() content {
	pages := maps.Clone(c.pages)
	for i, pg := range pages {
		pages[i] = page{data: pg.data, shared: true}
	}
	return content{c.size, pages}
}

func (c *content) readAt(p []byte, off int64) int {
	total := int(max(0, min(int64(len(p)), c.size-off)))
	for p = p[:total]; len(p) > 0; {
		start := int(off % pageSize)
		n := min(len(p), pageSize-start)
		data := c.pages[off/pageSize].data
		stored := copy(p[:n], data[min(start, len(data)):])
		clear(p[stored:n])
		p = p[n:]
		off += int64(n)
	}
	return total
}

// writeAt may keep p, which must not change afterward.
func (c *content) writeAt(p []byte, off int64) {
	if c.pages == nil {
		c.pages = map[int64]page{}
	}
	// Databases write single pages. A page of a longer write is copied, or it would keep the whole write in memory.
	if len(p) == pageSize && cap(p) == pageSize && off%pageSize == 0 {
		c.pages[off/pageSize] = page{data: p, shared: true}
		c.size = max(c.size, off+pageSize)
		return
	}
	for len(p) > 0 {
		start := int(off % pageSize)
		n := min(len(p), pageSize-start)
		pg := c.pages[off/pageSize]
		if pg.shared {
			pg.data = slices.Clone(pg.data)
		}
		data := extend(pg.data, start+n)
		copy(data[start:], p[:n])
		c.pages[off/pageSize] = page{data: data}
		p = p[n:]
		off += int64(n)
		c.size = max(c.size, off)
	}
}

func (c *content) truncate(size int64) {
	if last := size / pageSize; size < c.size {
		maps.DeleteFunc(c.pages, func(i int64, _ page) bool { return i*pageSize >= size })
		if pg, ok := c.pages[last]; ok {
			pg.data = pg.data[:min(len(pg.data), int(size%pageSize))]
			c.pages[last] = pg
		}
	}
	c.size = size
}

// stored returns the numbers of the pages that are not holes, in order.
func (c *content) stored() []int64 { return slices.Sorted(maps.Keys(c.pages)) }

// nextData returns the first offset from off on that is not in a hole, or false if there is none.
func (c *content) nextData(off int64) (int64, bool) {
	pages := c.stored()
	i, _ := slices.BinarySearch(pages, off/pageSize)
	if i == len(pages) {
		return 0, false
	}
	return max(off, pages[i]*pageSize), true
}

// nextHole returns the first offset from off on that is in a hole. The end of the file counts as one.
func (c *content) nextHole(off int64) int64 {
	for {
		if _, ok := c.pages[off/pageSize]; !ok {
			return min(off, c.size)
		}
		off += pageSize - off%pageSize
	}
}

// extend pads s with zero values to a length of at least n.
func extend[T any](s []T, n int) []T {
	return append(s, make([]T, max(0, n-len(s)))...)
}
