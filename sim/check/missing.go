package check

import (
	"slices"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// A recorded value that is missing is nil, whether it is read, written or expected. This file brings tables into that form.

// nothings lists the words for a missing value in tables.
var nothings = []string{"nil", "null", "none", "<nil>"}

func nothing(text string) bool {
	return len(text) < 6 && slices.Contains(nothings, strings.ToLower(text))
}

// readMissingCells decides which cells of a table stand for a missing value. A word such as null is an ordinary string if an
// operation writes it, and the reads have another way to say that nothing was there. So is an empty cell. A table of
// writeCSV has only strings, since a History cannot write or expect a missing value.
func (r *Recording) readMissingCells(isOwnTable bool) {
	written, spellings := r.spellingsOfNothing()
	isString := func(text string) bool {
		hasOther := slices.ContainsFunc(spellings, func(other string) bool { return other != text })
		return isOwnTable || slices.Contains(written, text) && hasOther
	}
	settle := func(v *edn.Value) {
		if text, isBlank := blankText(*v); isBlank && isString(text) {
			v.Any = text
		} else if isBlank {
			v.Any = nil
		}
	}
	for i := range r.calls {
		switch c := &r.calls[i]; {
		case !c.table:
		case c.does == doWrite:
			settle(&c.in)
		case c.does == doSwap:
			if old, next, err := c.swap(); err == nil {
				c.expect, c.in, c.expects = old, next, true
				settle(&c.expect)
				settle(&c.in)
			}
		case c.does == doAppend && c.in.Any == nil:
			c.in.Any = ""
		case c.does == doRead && c.said && c.out.Any == nil && c.says == saysYes:
			c.out.Any = ""
		case c.does.asksOnly() && (c.out.Any != nil || c.does == doRead) && !c.said:
			settle(&c.out)
		}
	}
}

func lacksFound(c recorded) bool { return c.does == doRead && c.outcome == OK && !c.said }

// foundColumn stands among the spellings of nothing for a column that says whether a value was found.
const foundColumn = "found"

// spellingsOfNothing returns the blank cells that operations wrote, and those with which reads may have said that nothing was there.
func (r *Recording) spellingsOfNothing() (written, read []string) {
	note := func(list *[]string, v edn.Value) {
		if text, isBlank := blankText(v); isBlank && !slices.Contains(*list, text) {
			*list = append(*list, text)
		}
	}
	for i := range r.calls {
		switch c := &r.calls[i]; {
		case !c.table:
		case c.does == doSwap:
			if _, next, err := c.swap(); err == nil {
				note(&written, next)
			}
		case c.does == doEnqueue: // no element is missing, so a dequeue says so with an empty cell
			note(&written, c.in)
			note(&read, edn.Value{})
		case c.does.takesValue():
			note(&written, c.in)
		case c.outcome != OK || c.does != doRead:
		case c.said && !slices.Contains(read, foundColumn):
			read = append(read, foundColumn)
		case !c.said:
			note(&read, c.out)
		}
	}
	return written, read
}

// blankText returns the text of a cell, and reports whether it is empty or one of the nothings.
func blankText(v edn.Value) (string, bool) {
	if v.Any == nil {
		return "", true
	}
	return v.Text(), nothing(v.Text())
}

// usesMissing reports whether some operation writes or expects a missing value.
func (r *Recording) usesMissing() bool {
	return slices.ContainsFunc(r.calls, func(c recorded) bool {
		if c.does == doSwap {
			old, next, err := c.swap()
			return err == nil && (old.Any == nil || next.Any == nil)
		}
		return c.does == doWrite && c.in.Any == nil
	})
}

// meansMissing reports whether the user's initial value stands for a missing value.
func (r *Recording) meansMissing(initial string) bool {
	isWritten := false
	for i := range r.calls {
		r.calls[i].eachValue(func(v edn.Value) { isWritten = isWritten || isString(v) && v.Any == initial })
	}
	isConverted := len(r.calls) > 0 && r.calls[0].client == initialClient // it has a text for the missing value
	isBlank := nothing(initial) || initial == "" && r.Format == "csv"
	return isBlank && (!isWritten || initial == "nil" && (r.literal || isConverted))
}
