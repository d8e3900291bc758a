package cluster

import "fmt"

// shape lists the keys that a response must have.
type shape map[string]kind

// kind is a type of JSON value.
type kind struct {
	name string
	is   func(any) bool
}

func isA[T any](v any) bool {
	_, ok := v.(T)
	return ok
}

// isList accepts null too, which is how Go encodes an empty slice.
func isList(v any) bool { return v == nil || isA[[]any](v) }

var (
	anything = kind{"any value", func(any) bool { return true }}
	integer  = kind{"a whole number", isA[int64]}
	array    = kind{"an array", isList}
)

// check returns what is wrong with a response, or "".
func (s shape) check(want string, reply body) string {
	if reply["type"] != want {
		return fmt.Sprintf("The response must have the type %q or \"error\".", want)
	}
	for key, k := range s { // no response has more than one key
		if v, ok := reply[key]; !ok || !k.is(v) {
			return fmt.Sprintf("Every %s must have the key %q, with %s.", want, key, k.name)
		}
	}
	return ""
}
