package property

import (
	"reflect"

	"lightcone/sim"
)

// hasLock reports whether a process contains a type of package sync, or refers to one.
func hasLock(p sim.Process) bool {
	return lockSearch{}.finds(reflect.ValueOf(p))
}

// A lockSearch is the set of the types that it has visited. It visits one value of each type, and reads no slice and no map,
// so its cost does not grow with the state of a process.
type lockSearch map[reflect.Type]bool

func (s lockSearch) finds(v reflect.Value) bool {
	if !v.IsValid() {
		return false
	}
	t := v.Type()
	switch {
	case t.PkgPath() == "sync":
		return true
	case t.Kind() == reflect.Interface:
		return s.finds(v.Elem())
	case s[t] || t.Size() == 0: // a protobuf message has an empty array of locks, so that go vet reports copies
		return false
	}
	s[t] = true
	switch t.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if s.finds(v.Field(i)) {
				return true
			}
		}
	case reflect.Pointer:
		if v.IsNil() {
			return s.finds(reflect.Zero(t.Elem()))
		}
		return s.finds(v.Elem())
	case reflect.Array, reflect.Slice, reflect.Map:
		return s.finds(reflect.Zero(t.Elem()))
	}
	return false
}
