package check

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// appendsToLists reports whether an append adds an element to a list, rather than characters to a string.
func (r *Recording) appendsToLists() bool {
	if !slices.ContainsFunc(r.calls, func(c recorded) bool { return c.does == doAppend }) {
		return false
	}
	reads, elements := false, false
	for i := range r.calls {
		switch c := &r.calls[i]; {
		case c.does == doRead && c.out.Any != nil:
			if _, list := c.elements(c.out); list {
				return true
			}
			reads = true
		case c.does == doAppend && !c.table && !isString(c.in):
			elements = true
		}
	}
	return elements && !reads
}

// concatenated returns the keys whose values are strings that are appended to.
func (r *Recording) concatenated() map[string]bool {
	if r.appendsToLists() {
		return nil
	}
	keys := map[string]bool{}
	for i := range r.calls {
		if c := &r.calls[i]; c.does == doAppend {
			keys[c.object()] = true
		}
	}
	return keys
}

// fitsAppends returns an error if the operation's value has the wrong type for a key that is appended to. Such a key
// holds a list if lists is true, and otherwise a string.
func (c *recorded) fitsAppends(lists bool) error {
	v := c.in
	if c.does == doRead {
		v = c.out
	}
	_, ordered := v.Any.([]edn.Value)
	switch {
	case c.table || c.outcome == Failed || c.does == doRead && c.outcome != OK || c.does == doSwap || c.does == doDelete:
	case v.Any == nil && c.does != doAppend:
	case lists && c.does == doRead && !ordered:
		return fmt.Errorf("the values do not fit an append-only list: the read returned %v, want a list such as [1 2]", v)
	case !lists && !isString(v):
		return fmt.Errorf("the values do not fit an append-only string: the %s has %v; want only strings, or reads that return lists", c.does, v)
	}
	return nil
}

// spelt rewrites an operation on a list as the equivalent operation on a string, in which each element is followed by a
// space. Appending to the list then becomes string concatenation. An empty list becomes a missing value.
func (c *recorded) spelt() *recorded {
	s := *c
	s.in, s.out, s.expect, s.literal = c.spellList(c.in), c.spellList(c.out), c.spellList(c.expect), false
	if pair, ok := c.in.Any.([]edn.Value); ok && c.does == doSwap && !c.expects && len(pair) == 2 {
		s.in.Any = []edn.Value{c.spellList(pair[0]), c.spellList(pair[1])}
	}
	if c.does == doAppend && !c.table { // one element, even if it is a list or nil
		s.in = c.spellList(edn.Value{Any: []edn.Value{c.in}})
	}
	return &s
}

func (c *recorded) spellList(v edn.Value) edn.Value {
	list, ok := c.elements(v)
	switch {
	case v.Any == nil || ok && len(list) == 0:
		return edn.Value{Line: v.Line}
	case !ok:
		list = []edn.Value{v}
	}
	var b strings.Builder
	for _, e := range list {
		b.WriteString(asElement(c.spell(e), c.literal))
	}
	return edn.Value{Any: b.String(), Line: v.Line}
}

// asElement returns the part of a string that stands for one element of a list.
func asElement(text string, isLiteral bool) string {
	if !isLiteral && (text == "" || strings.ContainsAny(text, " \"")) {
		text = strconv.Quote(text)
	}
	return text + " "
}
