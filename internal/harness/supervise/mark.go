package supervise

import (
	"reflect"
	"sync"
	"testing"
)

// failureMark is the flag that t.Error sets and t.Failed reads.
//
// Several runs are in flight when the flag gets set, and package testing does not say who set it. The only way to find
// out is to clear the flag and repeat them one by one, which takes reflection. If a later Go renames the fields, the
// flag stays set, and the report lists all those runs.
type failureMark struct {
	t testing.TB // nil if the test is a fake
}

// markOf returns the mark of a test, which may be a wrapper that embeds the real one.
func markOf(t testing.TB) failureMark {
	v := reflect.Indirect(reflect.ValueOf(t))
	if v.Kind() != reflect.Struct {
		return failureMark{}
	}
	if v.Type().PkgPath() == "testing" {
		return failureMark{t}
	}
	for field, value := range v.Fields() {
		if !field.Anonymous || !field.IsExported() {
			continue
		}
		if inner, ok := value.Interface().(testing.TB); ok {
			return markOf(inner)
		}
	}
	return failureMark{}
}

func (m failureMark) isSet() bool { return m.t != nil && m.t.Failed() }

func (m failureMark) isOnlySkipped() bool { return m.t != nil && m.t.Skipped() && !m.t.Failed() }

// swap sets or clears the mark if it can, and reports whether it has replaced a mark that was set.
func (m failureMark) swap(failed bool) bool {
	if m.t == nil {
		return false
	}
	lock := fieldOf[sync.RWMutex](m.t, "mu")
	mark := fieldOf[bool](m.t, "failed")
	if lock == nil || mark == nil {
		return false
	}
	lock.Lock()
	defer lock.Unlock()
	was := *mark
	*mark = failed
	return was
}

// fieldOf returns the address of a field of a test, or nil if it has no such field.
func fieldOf[T any](t testing.TB, name string) *T {
	field := reflect.ValueOf(t).Elem().FieldByName(name)
	if !field.IsValid() || field.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(field.Addr().UnsafePointer())
}
