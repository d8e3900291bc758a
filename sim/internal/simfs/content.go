package simfs

import "slices"

const (
	pageSize    = 4096
	maxFileSize = 1 << 30
)

// content holds the bytes of a regular file. Bytes below size that no page stores are zero.
type content struct {
	size  int64
	pages []page // store no bytes at or beyond size
}

type page struct {
	data   []byte // at most pageSize bytes
	shared bool   // data belongs to a frozen tree, and must be copied before a write
}

// clone returns a copy-on-write copy. The original must not change afterward.
func (c *content) clone() content {
	pages := slices.Clone(c.pages)
	for i := range pages {
		pages[i].shared = true
	}
	return content{c.size, pages}
}

func (c *content) readAt(p []byte, off int64) int {
	total := int(max(0, min(int64(len(p)), c.size-off)))
	for p = p[:total]; len(p) > 0; {
		i, start := int(off/pageSize), int(off%pageSize)
		n, stored := min(len(p), pageSize-start), 0
		if i < len(c.pages) && start < len(c.pages[i].data) {
			stored = copy(p[:n], c.pages[i].data[start:])
		}
		clear(p[stored:n])
		p, off = p[n:], off+int64(n)
	}
	return total
}

func (c *content) writeAt(p []byte, off int64) {
	for len(p) > 0 {
		i, start := int(off/pageSize), int(off%pageSize)
		n := min(len(p), pageSize-start)
		c.pages = extend(c.pages, i+1)
		pg := &c.pages[i]
		if pg.shared {
			*pg = page{data: slices.Clone(pg.data)}
		}
		pg.data = extend(pg.data, start+n)
		copy(pg.data[start:], p[:n])
		p, off = p[n:], off+int64(n)
		c.size = max(c.size, off)
	}
}

func (c *content) truncate(size int64) {
	c.size = size
	if i := int(size / pageSize); i < len(c.pages) {
		c.pages = slices.Delete(c.pages, i+1, len(c.pages))
		last := &c.pages[i]
		last.data = last.data[:min(len(last.data), int(size%pageSize))]
	}
}

// extend pads s with zero values to a length of at least n.
func extend[T any](s []T, n int) []T {
	return append(s, make([]T, max(0, n-len(s)))...)
}
