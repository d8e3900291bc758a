package check

import (
	"slices"
	"strings"
)

// code splits a key's value into the values that were appended to it. The split must be unique, so one of these must
// hold: all values start with a byte that they contain nowhere else ("c7.1", "c12.3"), all end with such a byte
// ("17;"), or no value is a prefix of another.
type code struct {
	values  map[string]int32 // index of the write of each value
	first   int              // the common first byte, or -1
	last    int              // the common last byte, or -1
	lengths []int            // distinct value lengths, for a prefix-free code
}

// newCode returns a splitter for concatenations of the given distinct values, and reports whether every concatenation
// splits unambiguously.
func newCode(values map[string]int32, sorted []string) (*code, bool) {
	c := &code{values: values, first: -1, last: -1}
	if len(sorted) == 0 || sorted[0] == "" {
		return c, len(sorted) == 0
	}
	first, last := sorted[0][0], sorted[0][len(sorted[0])-1]
	begins, ends, prefixFree := true, true, true
	for i, v := range sorted {
		begins = begins && strings.IndexByte(v, first) == 0 && strings.LastIndexByte(v, first) == 0
		ends = ends && strings.IndexByte(v, last) == len(v)-1
		prefixFree = prefixFree && (i == 0 || !strings.HasPrefix(v, sorted[i-1]))
	}
	switch {
	case begins:
		c.first = int(first)
	case ends:
		c.last = int(last)
	case prefixFree:
		for _, v := range sorted {
			if !slices.Contains(c.lengths, len(v)) {
				c.lengths = append(c.lengths, len(v))
			}
		}
	default:
		return c, false
	}
	return c, true
}

// split appends the values that make up s to dst, and reports whether s consists of known values.
func (c *code) split(s string, dst []string) ([]string, bool) {
	for s != "" {
		n := c.length(s)
		if n == 0 {
			return dst, false
		}
		if _, ok := c.values[s[:n]]; !ok {
			return dst, false
		}
		dst, s = append(dst, s[:n]), s[n:]
	}
	return dst, true
}

// length returns the length of the first value in s, or 0 if there is none.
func (c *code) length(s string) int {
	switch {
	case c.first >= 0:
		if n := strings.IndexByte(s[1:], byte(c.first)); n >= 0 {
			return n + 1
		}
		return len(s)
	case c.last >= 0:
		return strings.IndexByte(s, byte(c.last)) + 1
	}
	for _, n := range c.lengths {
		if n <= len(s) {
			if _, ok := c.values[s[:n]]; ok {
				return n
			}
		}
	}
	return 0
}
