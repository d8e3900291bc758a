package check

import (
	"slices"
	"strconv"
	"strings"
)

// The checks compare strings, but EDN and JSON values have types. Values are normally compared as plain text: a string
// without its quotes, and any other value as its EDN literal. If that would make two different values in a history
// equal, such as 9 and "9", strings are compared as literals too.

// plain returns a string unchanged, and the EDN literal of any other value.
func (v ednValue) plain() string {
	if s, ok := v.any.(string); ok {
		return s
	}
	return v.written()
}

// spell returns the string that represents v, one of the operation's values, in the checks.
func (c *recorded) spell(v ednValue) string {
	switch {
	case c.table:
		return v.text()
	case c.literal:
		return v.written()
	}
	return v.plain()
}

// elements returns the elements of v and reports whether v is a collection. A string such as "[1 2]" is parsed as a
// collection only if it comes from a CSV table.
func (c *recorded) elements(v ednValue) ([]ednValue, bool) {
	if _, text := v.any.(string); text && !c.table {
		return nil, false
	}
	return v.list()
}

// eachValue visits the values that the operation wrote or returned, and their elements.
func (c *recorded) eachValue(visit func(ednValue)) {
	for _, v := range [...]ednValue{c.in, c.expect, c.out} {
		if v.any != nil {
			c.eachPart(v, visit)
		}
	}
	if c.in.any == nil && c.does.takesValue() {
		visit(c.in)
	}
}

func (c *recorded) eachPart(v ednValue, visit func(ednValue)) {
	visit(v)
	list, _ := c.elements(v)
	for _, e := range list {
		c.eachPart(e, visit)
	}
}

// ambiguous reports whether the history has a string and a non-string that look the same without quotes, such as "9"
// and 9.
func (r *Recording) ambiguous(each func(*recorded, func(ednValue))) bool {
	anyOf := func(is func(ednValue) bool) (found bool) {
		visit := func(v ednValue) { found = found || is(v) }
		for i := 0; i < len(r.calls) && !found; i++ {
			each(&r.calls[i], visit)
		}
		return found
	}
	if !anyOf(ednValue.isString) {
		return false
	}
	others := map[string]bool{}
	anyOf(func(v ednValue) bool {
		if !v.isString() {
			others[v.written()] = true
		}
		return false
	})
	return len(others) > 0 && anyOf(func(v ednValue) bool { return v.isString() && others[v.plain()] })
}

func (v ednValue) isString() bool {
	_, ok := v.any.(string)
	return ok
}

// chooseSpelling switches to comparing EDN literals if two different values or keys have the same plain text.
func (r *Recording) chooseSpelling() {
	if r.Format == "csv" || r.Format == "jsonl" { // these formats have only strings
		return
	}
	r.literal = r.ambiguous((*recorded).eachValue) || r.ambiguous(func(c *recorded, visit func(ednValue)) {
		if c.key.any != nil {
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
		c.eachValue(func(v ednValue) {
			asIs = asIs || c.spell(v) == text
			asString = asString || v.isString() && v.plain() == text
		})
	}
	if asString && !asIs {
		return ednText(text)
	}
	return text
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

// canonicalNumber normalizes a number without rounding, so that equal numbers of the same type have the same text: 1.50
// and 15e-1 become 1.5, and a big integer loses its N suffix. A float keeps its decimal point, so 9.0 differs from 9.
// Any other token is returned unchanged.
func canonicalNumber(token string) string {
	rest, sign, suffix := strings.TrimPrefix(token, "+"), "", ""
	if s, ok := strings.CutPrefix(rest, "-"); ok {
		rest, sign = s, "-"
	}
	if whole := strings.TrimSuffix(rest, "N"); allDigits(whole) {
		return sign + whole
	}
	if s, ok := strings.CutSuffix(rest, "M"); ok {
		rest, suffix = s, "M"
	}
	mantissa, exponent, scaled := strings.Cut(strings.ToLower(rest), "e")
	whole, part, _ := strings.Cut(mantissa, ".")
	shift, err := strconv.ParseInt(exponent, 10, 30)
	if !allDigits(whole) || !allDigits(whole+part) || scaled && err != nil {
		return token
	}
	digits := strings.TrimLeft(whole+part, "0")
	point := len(digits) - len(part) + int(shift) // number of digits before the decimal point
	const longest = 30                            // longest run of zeros to write without an exponent
	switch digits = strings.TrimRight(digits, "0"); {
	case digits == "":
		return "0.0" + suffix
	case point < -longest || point > len(digits)+longest:
		return sign + "0." + digits + "e" + strconv.Itoa(point) + suffix
	case point <= 0:
		return sign + "0." + strings.Repeat("0", -point) + digits + suffix
	case point >= len(digits):
		return sign + digits + strings.Repeat("0", point-len(digits)) + ".0" + suffix
	}
	return sign + digits[:point] + "." + digits[point:] + suffix
}

func allDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
