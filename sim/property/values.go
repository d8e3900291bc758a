package property

import (
	"fmt"
	"reflect"
)

// equal is reflect.DeepEqual, except that a nil map or slice equals an empty one.
func equal(a, b any) bool { return reflect.DeepEqual(a, b) || isEmpty(a) && isEmpty(b) }

func isEmpty(value any) bool {
	v := reflect.ValueOf(value)
	return (v.Kind() == reflect.Map || v.Kind() == reflect.Slice) && v.Len() == 0
}

// contrast formats two different values. It shortens long ones to the part around their first difference.
func contrast(a, b any) (string, string) {
	x := []rune(format(a))
	y := []rune(format(b))
	common := 0
	for common < min(len(x), len(y)) && x[common] == y[common] {
		common++
	}
	return excerpt(x, common), excerpt(y, common)
}

// margin is the number of characters that an excerpt has on each side of a difference, before it is extended to whole words.
const margin = 30

// excerpt returns the part of a long text around an index.
func excerpt(text []rune, at int) string {
	if len(text) <= 2*margin {
		return string(text)
	}
	start := wordStart(text, max(at-margin, 0))
	end := wordEnd(text, min(at+margin, len(text)))
	s := string(text[start:end])
	if start > 0 {
		s = "…" + s
	}
	if end < len(text) {
		s += "…"
	}
	return s
}

// wordStart moves an index back to the start of its word, such as the field Key:k1. It leaves the index in a very long word.
func wordStart(text []rune, at int) int {
	for i := at; i >= at-margin; i-- {
		if i == 0 || text[i-1] == ' ' {
			return i
		}
	}
	return at
}

// wordEnd is like wordStart, but moves the index forward to the end of its word.
func wordEnd(text []rune, at int) int {
	for i := at; i <= at+margin; i++ {
		if i == len(text) || text[i] == ' ' {
			return i
		}
	}
	return at
}

func format(value any) string {
	switch value.(type) {
	case string, []byte:
		return fmt.Sprintf("%q", value)
	case fmt.Stringer:
		return fmt.Sprint(value)
	}
	if v := reflect.ValueOf(value); v.Kind() == reflect.Pointer && !v.IsNil() {
		return format(v.Elem().Interface()) // an address would differ between runs
	}
	return fmt.Sprintf("%+v", value)
}
