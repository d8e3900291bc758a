package codec

import (
	"encoding"
	"encoding/gob"
	"fmt"
	"reflect"
	"slices"
	"time"
)

// This file is about types that encode themselves, such as time.Time and big.Int.

type (
	gobCoder interface {
		gob.GobEncoder
		gob.GobDecoder
	}
	binaryCoder interface {
		encoding.BinaryMarshaler
		encoding.BinaryUnmarshaler
	}
)

// ownEncoding returns the tag of a type that encodes itself.
func ownEncoding(t reflect.Type) (_ tag, ok bool) {
	pointer := reflect.PointerTo(t)
	switch {
	case pointer.Implements(reflect.TypeFor[gobCoder]()) && !embeds[gob.GobEncoder](t):
		return tagGob, true
	case pointer.Implements(reflect.TypeFor[binaryCoder]()) && !embeds[encoding.BinaryMarshaler](t):
		return tagBinary, true
	}
	return 0, false
}

// embeds reports whether a type may have inherited the method of I, which would encode only the embedded field.
func embeds[I any](t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	method := reflect.TypeFor[I]()
	for f := range t.Fields() {
		if f.Anonymous && (f.Type.Implements(method) || reflect.PointerTo(f.Type).Implements(method)) {
			return true
		}
	}
	return false
}

// marshal calls a value's own method. Nothing is known about that method, so its result is decoded and compared with the value.
func marshal(p *plan, v reflect.Value, isKey bool) (data []byte, err error) {
	original := reflect.New(p.typ)
	original.Elem().Set(v)
	if p.tag == tagGob {
		data, err = original.Interface().(gobCoder).GobEncode()
	} else {
		data, err = original.Interface().(binaryCoder).MarshalBinary()
	}
	if err != nil {
		return nil, fmt.Errorf("a %v cannot encode itself: %w", p.typ, err)
	}
	decoded := reflect.New(p.typ)
	if err := unmarshal(p, decoded, slices.Clone(data)); err != nil {
		return nil, err
	}
	if !isEqual(original, decoded) || isKey && !v.Equal(decoded.Elem()) {
		return nil, fmt.Errorf("a %v would change: its own encoding turns %+v into %+v", p.typ, v, decoded.Elem())
	}
	return data, nil
}

func unmarshal(p *plan, pointer reflect.Value, data []byte) (err error) {
	if p.tag == tagGob {
		err = pointer.Interface().(gobCoder).GobDecode(data)
	} else {
		err = pointer.Interface().(binaryCoder).UnmarshalBinary(data)
	}
	if err != nil {
		// The error is not wrapped, since an io.EOF in it would pass for the end of the stream.
		return fmt.Errorf("a %v cannot decode itself: %v", p.typ, err)
	}
	return nil
}

// isEqual compares the targets of two pointers. A type with a method Equal or Cmp may have several forms of one value.
func isEqual(a, b reflect.Value) bool {
	if reflect.DeepEqual(a.Interface(), b.Interface()) {
		return true
	}
	if t, isTime := a.Interface().(*time.Time); isTime {
		return isSameTime(*t, *b.Interface().(*time.Time))
	}
	for _, other := range []reflect.Value{b, b.Elem()} {
		if result, ok := call[bool](a.MethodByName("Equal"), other); ok {
			return result
		}
		if result, ok := call[int](a.MethodByName("Cmp"), other); ok {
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
