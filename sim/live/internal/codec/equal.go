package codec

import (
	"reflect"
	"time"
	"unsafe"
)

// isEqual compares the targets of two pointers: a value, and what its own encoding has made of it. It is like reflect.DeepEqual,
// but allows what the package allows in any value: the loss of a tagged field, and of a time's monotonic reading.
func isEqual(original, decoded reflect.Value) bool {
	return reflect.DeepEqual(original.Interface(), decoded.Interface()) || comparison{}.equal(original, decoded)
}

// comparison has the references whose targets are equal, or are still being compared, so that a cycle ends.
type comparison map[references]bool

type references struct {
	a, b   unsafe.Pointer
	typ    reflect.Type
	length int // of a slice or a map
}

func (c comparison) equal(a, b reflect.Value) bool {
	if a.Type() == reflect.TypeFor[time.Time]() {
		return isSameTime(a.Interface().(time.Time), b.Interface().(time.Time))
	}
	return c.hasEqualParts(a, b) || isEqualByMethod(a, b)
}

func (c comparison) hasEqualParts(a, b reflect.Value) bool {
	switch a.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return c.hasEqualTargets(a, b)
	case reflect.Interface:
		if a.IsNil() || b.IsNil() {
			return a.IsNil() && b.IsNil()
		}
		return a.Elem().Type() == b.Elem().Type() && c.equal(a.Elem(), b.Elem())
	case reflect.Array:
		return c.hasEqualElements(a, b)
	case reflect.Struct:
		return c.hasEqualFields(addressable(a), addressable(b))
	case reflect.Float32, reflect.Float64:
		return isSameFloat(a.Float(), b.Float())
	case reflect.Func:
		return a.IsNil() && b.IsNil()
	}
	return a.Equal(b)
}

func (c comparison) hasEqualTargets(a, b reflect.Value) bool {
	if a.IsNil() || b.IsNil() {
		return a.IsNil() && b.IsNil()
	}
	pair := references{a: a.UnsafePointer(), b: b.UnsafePointer(), typ: a.Type()}
	if a.Kind() != reflect.Pointer {
		if a.Len() != b.Len() {
			return false
		}
		pair.length = a.Len()
	}
	if c[pair] {
		return true
	}
	c[pair] = true
	var isSame bool
	switch a.Kind() {
	case reflect.Pointer:
		isSame = c.equal(a.Elem(), b.Elem())
	case reflect.Slice:
		isSame = c.hasEqualElements(a, b)
	default:
		isSame = c.hasEqualEntries(a, b)
	}
	c[pair] = isSame
	return isSame
}

func (c comparison) hasEqualElements(a, b reflect.Value) bool {
	for i := range a.Len() {
		if !c.equal(a.Index(i), b.Index(i)) {
			return false
		}
	}
	return true
}

func (c comparison) hasEqualEntries(a, b reflect.Value) bool {
	for entry := a.MapRange(); entry.Next(); {
		other := b.MapIndex(entry.Key())
		if !other.IsValid() || !c.equal(entry.Value(), other) {
			return false
		}
	}
	return true
}

func (c comparison) hasEqualFields(a, b reflect.Value) bool {
	for i := range a.NumField() {
		if !isOmitted(a.Type().Field(i)) && !c.equal(exposed(a.Field(i)), exposed(b.Field(i))) {
			return false
		}
	}
	return true
}

// exposed lets methods be called on an addressable field, even if it is unexported.
func exposed(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

// addressable copies a value that has no address, such as one in a map.
func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	clone := reflect.New(v.Type()).Elem()
	clone.Set(v)
	return clone
}

// isEqualByMethod asks the method Equal or Cmp of a type that encodes itself, which may have several forms of one value.
func isEqualByMethod(a, b reflect.Value) bool {
	if _, ok := ownEncoding(a.Type()); !ok {
		return false
	}
	receiver := addressable(a).Addr()
	for _, other := range []reflect.Value{addressable(b).Addr(), b} {
		if result, ok := call[bool](receiver.MethodByName("Equal"), other); ok {
			return result
		}
		if result, ok := call[int](receiver.MethodByName("Cmp"), other); ok {
			return result == 0
		}
	}
	return false
}

// isSameTime ignores the monotonic reading, which means nothing in another process. It does not ignore a zone with a name, whose
// rules for daylight saving time would be lost.
func isSameTime(original, decoded time.Time) bool {
	zone := original.Location().String()
	return original.Equal(decoded) && (zone == "" || zone == decoded.Location().String())
}

// call calls a method if it exists, takes the argument, and returns an R.
func call[R any](method, argument reflect.Value) (result R, ok bool) {
	want := reflect.FuncOf([]reflect.Type{argument.Type()}, []reflect.Type{reflect.TypeFor[R]()}, false)
	if !method.IsValid() || method.Type() != want {
		return result, false
	}
	return method.Call([]reflect.Value{argument})[0].Interface().(R), true
}
