package untimed

import (
	"reflect"
	"time"

	"lightcone/sim"
)

// copier makes a deep copy of plain data, including its unexported fields. The copy's slices have no spare capacity, so two
// holders of one copy can both append to them.
type copier struct {
	rename      permutation // applied to every sim.NodeID; may be nil
	isIsolating bool        // see Copy

	values       int                         // read so far
	copies       map[reference]reflect.Value // of the pointers and maps so far, which keeps cycles and shared parts
	hasContainer bool                        // the value holds a slice or a map
	hasFunction  bool                        // the value holds a function or a channel, which the copy shares
	depth        int                         // of the value that is being read
	isTooDeep    bool                        // the depth has exceeded maxDepth
}

type reference struct {
	typ     reflect.Type
	address uintptr //det:ok it only identifies a part
}

// deepCopy returns a copy of v.
func deepCopy(v any) any { return new(copier).copy(v) }

// HoldsFunction reports whether a value holds a function or a channel, whose contents no fingerprint covers.
func HoldsFunction(v any) bool {
	c := copier{isIsolating: true}
	c.copy(v)
	return c.hasFunction
}

// maxDepth bounds the nesting of values in Copy. A slice that contains itself has no end, since only pointers and maps are
// recognized when they recur.
const maxDepth = 10_000

// Copy returns a deep copy of a process, and the number of values that it has read. The copy shares errors, the loggers of
// packages log and log/slog, and functions with the tag explore:"-". It is nil if the process holds any other function, a
// channel, or a part of a test or of the operating system, or if it is nested too deeply.
func Copy(p sim.Process) (copied sim.Process, values int) {
	c := copier{isIsolating: true}
	copied, _ = c.copy(p).(sim.Process)
	if c.hasFailed() {
		return nil, c.values
	}
	return copied, c.values
}

// hasFailed reports whether an isolating copier has met a value that it cannot copy.
func (c *copier) hasFailed() bool { return c.hasFunction || c.isTooDeep }

// skips reports whether an isolating copier must not read a value, which other goroutines may be using.
func (c *copier) skips(v reflect.Value) bool {
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return c.hasFailed()
	}
	t := v.Type().Elem()
	switch t.PkgPath() {
	case "testing", "os", "context":
		c.hasFunction = true
	}
	// The loggers are recognized by name, since every user of simtest would have to compile their packages.
	isLogger := t.Name() == "Logger" && (t.PkgPath() == "log" || t.PkgPath() == "log/slog")
	return c.hasFailed() || isLogger
}

func (c *copier) copy(v any) any {
	c.detach(reflect.ValueOf(&v).Elem())
	return v
}

// detach turns the shallow copy v, which must be settable, into a deep one.
func (c *copier) detach(v reflect.Value) {
	c.values++
	c.isTooDeep = c.isTooDeep || c.depth > maxDepth
	if c.isIsolating && c.skips(v) {
		return
	}
	c.depth++
	switch v.Kind() {
	case reflect.Int32:
		if v.Type() == reflect.TypeFor[sim.NodeID]() {
			v.SetInt(int64(c.rename.of(sim.NodeID(v.Int()))))
		}
	case reflect.Struct:
		if !isInterned(v.Type()) {
			c.detachFields(v)
		}
	case reflect.Array:
		c.detachElements(v)
	case reflect.Slice:
		if !v.IsNil() {
			c.hasContainer = true
			elements := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
			reflect.Copy(elements, v)
			c.detachElements(elements)
			v.Set(elements)
		}
	case reflect.Interface:
		// An error is often compared by its address.
		if !v.IsNil() && !v.Elem().Type().Implements(reflect.TypeFor[error]()) {
			v.Set(c.copyOf(v.Elem()))
		}
	case reflect.Pointer, reflect.Map:
		if !v.IsNil() {
			v.Set(c.referent(v))
		}
	case reflect.Func, reflect.Chan, reflect.UnsafePointer:
		c.hasFunction = c.hasFunction || !v.IsNil()
	}
	c.depth--
}

// isInterned reports whether a struct holds a pointer that == compares, and whose target never changes. A netip.Addr has one.
func isInterned(t reflect.Type) bool {
	return t.PkgPath() == "unique" || t == reflect.TypeFor[time.Time]()
}

func (c *copier) copyOf(v reflect.Value) reflect.Value {
	result := reflect.New(v.Type()).Elem()
	result.Set(v)
	c.detach(result)
	return result
}

func (c *copier) detachFields(v reflect.Value) {
	for i := range v.NumField() {
		field := v.Field(i)
		if field.Kind() == reflect.Func && v.Type().Field(i).Tag.Get("explore") == "-" {
			continue
		}
		c.detach(settable(field))
	}
}

// settable lifts the restrictions on an unexported field, which must be addressable.
func settable(field reflect.Value) reflect.Value {
	if field.CanSet() {
		return field
	}
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

func (c *copier) detachElements(v reflect.Value) {
	for i := range v.Len() {
		c.detach(v.Index(i))
	}
}

// referent returns a pointer or map that refers to a copy of what v refers to.
func (c *copier) referent(v reflect.Value) reflect.Value {
	key := reference{v.Type(), v.Pointer()}
	if known, ok := c.copies[key]; ok {
		return known
	}
	if c.copies == nil {
		c.copies = map[reference]reflect.Value{}
	}
	if v.Kind() == reflect.Pointer {
		pointer := reflect.New(v.Type().Elem())
		c.copies[key] = pointer
		pointer.Elem().Set(v.Elem())
		c.detach(pointer.Elem())
		return pointer
	}
	c.hasContainer = true
	entries := reflect.MakeMapWithSize(v.Type(), v.Len())
	c.copies[key] = entries
	for it := v.MapRange(); it.Next(); { //det:ok the entries go into another map
		entries.SetMapIndex(c.copyOf(it.Key()), c.copyOf(it.Value()))
	}
	return entries
}
