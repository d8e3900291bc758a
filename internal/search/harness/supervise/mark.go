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
	t         testing.TB // nil if the test is a fake
	enclosing failedFlag // a handler in a subtest may have captured the t of an enclosing test
}

// markOf returns the mark of a test, which may be a wrapper that embeds the real one.
func markOf(t testing.TB) failureMark {
	v := reflect.Indirect(reflect.ValueOf(t))
	if v.Kind() != reflect.Struct {
		return failureMark{}
	}
	if v.Type().PkgPath() == "testing" {
		return failureMark{t, enclosingFlag(reflect.ValueOf(t))}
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

func (m failureMark) isSet() bool { return m.t != nil && m.t.Failed() || m.enclosing.isSet() }

func (m failureMark) isOnlySkipped() bool { return m.t != nil && m.t.Skipped() && !m.t.Failed() }

// swap sets or clears the mark if it can, and reports whether it has replaced a mark that was set.
func (m failureMark) swap(failed bool) bool {
	if m.t == nil {
		return false
	}
	own := flagOf(reflect.ValueOf(m.t)).swap(failed)
	enclosing := m.enclosing.swap(failed)
	return own || enclosing
}

// failedFlag points into one test. The zero value is never set.
type failedFlag struct {
	lock   *sync.RWMutex
	failed *bool
}

func flagOf(test reflect.Value) failedFlag {
	lock := fieldOf[sync.RWMutex](test, "mu")
	failed := fieldOf[bool](test, "failed")
	if lock == nil || failed == nil {
		return failedFlag{}
	}
	return failedFlag{lock, failed}
}

// enclosingFlag returns the flag of the outermost test that waits for this test alone, and has not failed yet. A failure
// spreads outward, so that flag covers the tests in between. The parent of a parallel test can fail because of a sibling.
func enclosingFlag(test reflect.Value) (outermost failedFlag) {
	for {
		isParallel := fieldOf[bool](test, "isParallel")
		parent := test.Elem().FieldByName("parent")
		if isParallel == nil || *isParallel || parent.Kind() != reflect.Pointer || parent.IsNil() {
			return outermost
		}
		if flagOf(parent).isSet() {
			return outermost
		}
		outermost = flagOf(parent)
		test = parent
	}
}

func (f failedFlag) isSet() bool {
	if f.lock == nil {
		return false
	}
	f.lock.RLock()
	defer f.lock.RUnlock()
	return *f.failed
}

func (f failedFlag) swap(failed bool) bool {
	if f.lock == nil {
		return false
	}
	f.lock.Lock()
	defer f.lock.Unlock()
	was := *f.failed
	*f.failed = failed
	return was
}

// fieldOf returns the address of a field of a test, or nil if it has no such field.
func fieldOf[T any](test reflect.Value, name string) *T {
	field := test.Elem().FieldByName(name)
	if !field.IsValid() || field.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(field.Addr().UnsafePointer())
}
