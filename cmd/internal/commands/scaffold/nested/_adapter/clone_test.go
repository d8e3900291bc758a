package hunt

import (
	"bytes"
	"reflect"
	"sync"
	"time"
	"unsafe"
)

// clone copies a value as a network or a disk would, since libraries reuse their buffers. It follows only exported fields.
// If a hunt reports that a value was changed after it was sent or persisted, use the library's own encoding instead.
func clone[T any](value T) T {
	if unshare := unsharerOf(reflect.TypeFor[T]()); unshare != nil {
		unshare(unsafe.Pointer(&value))
	}
	return value
}

// An unsharer replaces everything that the value at an address refers to with a copy. It is nil for a type that refers to
// nothing. Each type gets its own, since inspecting every message anew would take as long as the library does.
type unsharer func(unsafe.Pointer)

var unsharers sync.Map // by reflect.Type

func unsharerOf(t reflect.Type) unsharer {
	u, ok := unsharers.Load(t)
	if !ok {
		u = newUnsharer(t)
		unsharers.Store(t, u)
	}
	return u.(unsharer)
}

func newUnsharer(t reflect.Type) unsharer {
	switch t {
	case reflect.TypeFor[time.Time](): // every encoding drops the monotonic reading
		return replacing(func(t time.Time) time.Time { return t.Round(0) })
	case reflect.TypeFor[[]byte]():
		return replacing(bytes.Clone)
	}
	switch t.Kind() {
	case reflect.Pointer:
		return pointerUnsharer(t)
	case reflect.Struct:
		return structUnsharer(t)
	case reflect.Slice:
		return func(p unsafe.Pointer) {
			if *(*[]struct{})(p) != nil { // most are nil, and this saves the reflection
				unshareElements(reflect.NewAt(t, p).Elem())
			}
		}
	case reflect.Array, reflect.Map, reflect.Interface:
		return func(p unsafe.Pointer) { unshareElements(reflect.NewAt(t, p).Elem()) }
	}
	return nil
}

func replacing[T any](copyOf func(T) T) unsharer {
	return func(p unsafe.Pointer) { *(*T)(p) = copyOf(*(*T)(p)) }
}

func pointerUnsharer(t reflect.Type) unsharer {
	switch t.Elem().Kind() { // the optional fields of protobuf
	case reflect.Int64, reflect.Uint64:
		return replacing(clonePointer[uint64])
	case reflect.Int32, reflect.Uint32:
		return replacing(clonePointer[uint32])
	case reflect.Bool:
		return replacing(clonePointer[bool])
	}
	return replacing(func(p unsafe.Pointer) unsafe.Pointer {
		if p == nil {
			return nil
		}
		return copyOf(reflect.NewAt(t.Elem(), p).Elem()).Addr().UnsafePointer()
	})
}

func clonePointer[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

func structUnsharer(t reflect.Type) unsharer {
	var offsets []uintptr
	var fields []unsharer
	for field := range t.Fields() {
		isEmbedded := field.Anonymous && field.Type.Kind() == reflect.Struct // it may have exported fields
		if !field.IsExported() && !isEmbedded {
			continue
		}
		if unshare := unsharerOf(field.Type); unshare != nil {
			offsets = append(offsets, field.Offset)
			fields = append(fields, unshare)
		}
	}
	if fields == nil {
		return nil
	}
	return func(p unsafe.Pointer) {
		for i, unshare := range fields {
			unshare(unsafe.Add(p, offsets[i]))
		}
	}
}

func unshareElements(v reflect.Value) {
	if v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Interface:
		v.Set(copyOf(v.Elem()))
	case reflect.Map:
		m := reflect.MakeMap(v.Type())
		for pairs := v.MapRange(); pairs.Next(); {
			m.SetMapIndex(pairs.Key(), copyOf(pairs.Value()))
		}
		v.Set(m)
	case reflect.Slice:
		s := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(s, v)
		v.Set(s)
		fallthrough
	case reflect.Array:
		if unshare := unsharerOf(v.Type().Elem()); unshare != nil {
			for i := range v.Len() {
				unshare(v.Index(i).Addr().UnsafePointer())
			}
		}
	}
}

func copyOf(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type())
	c.Elem().Set(v)
	if unshare := unsharerOf(v.Type()); unshare != nil {
		unshare(c.UnsafePointer())
	}
	return c.Elem()
}
