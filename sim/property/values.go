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

func excerpt(text []rune, at int) string {
	const margin = 30
	if len(text) <= 2*margin {
		return string(text)
	}
	s := string(text[max(at-margin, 0):min(at+margin, len(text))])
	if at > margin {
		s = "…" + s
	}
	if at+margin < len(text) {
		s += "…"
	}
	return s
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
