package check

import (
	"slices"
	"strconv"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// The checks compare strings, but EDN and JSON values have types. Values are normally compared as plain text: a string
// without its quotes, and any other value as its EDN literal. If that would make two different values in a history
// equal, such as 9 and "9", strings are compared as literals too.

// plainText returns a string unchanged, and the EDN literal of any other value.
func plainText(v edn.Value) string {
	if s, ok := v.Any.(string); ok {
		return s
	}
	return v.Written()
}

// spell returns the string that represents v, one of the operation's values, in the checks.
func (c *recorded) spell(v edn.Value) string {
	switch {
	case c.table:
		return v.Text()
	case c.literal:
		return v.Written()
	}
	return plainText(v)
}

// elements returns the elements of v and reports whether v is a collection. A string such as "[1 2]" is parsed as a
// collection only if it comes from a CSV table.
func (c *recorded) elements(v edn.Value) ([]edn.Value, bool) {
	if _, text := v.Any.(string); text && !c.table {
		return nil, false
	}
	return listIn(v)
}

// eachValue visits the values that the operation wrote or returned, and their elements.
func (c *recorded) eachValue(visit func(edn.Value)) {
	for _, v := range [...]edn.Value{c.in, c.expect, c.out} {
		if v.Any != nil {
			c.eachPart(v, visit)
		}
	}
	if c.in.Any == nil && c.does.takesValue() {
		visit(c.in)
	}
}

func (c *recorded) eachPart(v edn.Value, visit func(edn.Value)) {
	visit(v)
	list, _ := c.elements(v)
	for _, e := range list {
		c.eachPart(e, visit)
	}
}

// ambiguous reports whether the history has a string and a non-string that look the same without quotes, such as "9"
// and 9.
func (r *Recording) ambiguous(each func(*recorded, func(edn.Value))) bool {
	anyOf := func(is func(edn.Value) bool) (found bool) {
		visit := func(v edn.Value) { found = found || is(v) }
		for i := 0; i < len(r.calls) && !found; i++ {
			each(&r.calls[i], visit)
		}
		return found
	}
	if !anyOf(isString) {
		return false
	}
	others := map[string]bool{}
	anyOf(func(v edn.Value) bool {
		if !isString(v) {
			others[v.Written()] = true
		}
		return false
	})
	return len(others) > 0 && anyOf(func(v edn.Value) bool { return isString(v) && others[plainText(v)] })
}

func isString(v edn.Value) bool {
	_, ok := v.Any.(string)
	return ok
}

// chooseSpelling switches to comparing EDN literals if two different values or keys have the same plain text.
func (r *Recording) chooseSpelling() {
	if r.Format == "csv" || r.Format == "jsonl" { // these formats have only strings
		return
	}
	r.literal = r.ambiguous((*recorded).eachValue) || r.ambiguous(func(c *recorded, visit func(edn.Value)) {
		if c.key.Any != nil {
			visit(c.key)
		}
	})
	if !r.literal {
		return
	}
	for i := range r.calls {
		r.calls[i].literalKey = true
	}
	joined := r.concatenated() // appends need the strings themselves
	for i := range r.calls {
		r.calls[i].literal = !joined[r.calls[i].object()]
	}
}

// initialValue converts a user-supplied initial value to the form that the checks compare. An unquoted word is taken as
// a string, unless the history contains that exact literal.
func (r *Recording) initialValue(text string) string {
	if !r.literal || strings.HasPrefix(text, `"`) {
		return text
	}
	asIs, asString := false, false
	for i := range r.calls {
		c := &r.calls[i]
		c.eachValue(func(v edn.Value) {
			asIs = asIs || c.spell(v) == text
			asString = asString || isString(v) && plainText(v) == text
		})
	}
	if asString && !asIs {
		return edn.Quote(text)
	}
	return text
}

// initialText returns the user's initial value of a register as the checks compare it, or nil for an empty list.
func (r *Recording) initialText(text string) *string {
	if !r.appendsToLists() {
		return new(r.initialValue(text))
	}
	elements, _ := r.initialElements("queue", &text) // only locks and counters give an error
	if len(elements) == 0 {
		return nil
	}
	var b strings.Builder
	for _, element := range elements {
		b.WriteString(asElement(element, r.literal))
	}
	return new(b.String())
}

// initialElements parses the user-supplied initial contents of a queue, a set or a counter.
func (r *Recording) initialElements(model string, initial *string) ([]string, error) {
	start, err := startOf(model, initial)
	if err != nil || initial == nil || r.Format == "csv" {
		return start, err
	}
	list, _ := listed(*initial)
	for i := range start {
		if list != nil {
			start[i] = (&recorded{literal: r.literal}).spell(list[i])
		}
		start[i] = r.initialValue(start[i])
	}
	return start, nil
}

// showLiterals removes the quotes that a report puts around every value, so that 9 and "9" appear as they were recorded.
func (r *Report) showLiterals() {
	r.Detail = unquoted(r.Detail)
	if w := r.Witness; w != nil {
		w.literal, w.Story = true, slices.Clone(w.Story)
		for i := range w.Story {
			w.Story[i] = unquoted(w.Story[i])
		}
	}
}

func unquoted(sentence string) string {
	return quoted.ReplaceAllStringFunc(sentence, func(q string) string {
		if s, err := strconv.Unquote(q); err == nil && s != "" {
			return s
		}
		return q
	})
}
