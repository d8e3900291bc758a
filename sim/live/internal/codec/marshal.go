package codec

import (
	"encoding"
	"encoding/gob"
	"fmt"
	"reflect"
	"slices"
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
	case pointer.Implements(reflect.TypeFor[gobCoder]()) && !bypasses[gob.GobEncoder](t):
		return tagGob, true
	case pointer.Implements(reflect.TypeFor[binaryCoder]()) && !bypasses[encoding.BinaryMarshaler](t):
		return tagBinary, true
	}
	return 0, false
}

// bypasses reports whether a struct is encoded by its fields, since it may have inherited the method of I, which would encode
// only the embedded field. If the struct has a private field, only the method can keep it, and marshal checks that it does.
func bypasses[I any](t reflect.Type) bool {
	if t.Kind() != reflect.Struct || hasPrivateField(t) {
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

func hasPrivateField(t reflect.Type) bool {
	for f := range t.Fields() {
		if !f.IsExported() && !isOmitted(f) {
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
