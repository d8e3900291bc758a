package codec

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"reflect"
)

// Writer receives many small writes, so it should have a buffer.
type Writer interface {
	io.Writer
	io.StringWriter
}

// An Encoder writes one stream. After an error, that stream cannot be continued.
type Encoder struct {
	w       Writer
	labels  map[*label]uint64 // the numbers of those that the stream has
	scratch [1 + binary.MaxVarintLen64]byte
}

// NewEncoder begins a stream.
func NewEncoder(w Writer) *Encoder { return &Encoder{w: w, labels: map[*label]uint64{}} }

// Encode writes a value, which must not be nil.
func (e *Encoder) Encode(v any) error {
	p, err := planOf(reflect.TypeOf(v))
	if err != nil {
		return err
	}
	return e.value(p, reflect.ValueOf(v), place{})
}

// place says where a value lies.
type place struct {
	depth int
	isKey bool // in the key of a map, which must come back so that == finds it
}

func (e *Encoder) value(p *plan, v reflect.Value, at place) error {
	at.depth++
	if at.depth > maxDepth {
		return errTooDeep
	}
	if p.mayBeNil() && v.IsNil() {
		return e.item(tagNil, 0)
	}
	switch p.tag {
	case tagBool:
		if v.Bool() {
			return e.item(tagBool, 1)
		}
		return e.item(tagBool, 0)
	case tagInt:
		return e.item(tagInt, uint64(v.Int()<<1^v.Int()>>63))
	case tagUint:
		return e.item(tagUint, v.Uint())
	case tagFloat:
		return e.float(v.Float())
	case tagComplex:
		return errors.Join(e.item(tagComplex, 0), e.float(real(v.Complex())), e.float(imag(v.Complex())))
	case tagString:
		return e.string(v.String())
	case tagBytes:
		return e.bytes(tagBytes, v.Bytes())
	case tagList:
		return e.list(p, v, at)
	case tagMap:
		return e.entries(p, v, at)
	case tagPointer:
		return e.pointer(p, v, at)
	case tagStruct:
		return e.fields(p, v, at)
	case tagTyped:
		return e.typed(v.Elem(), at)
	}
	if v.IsZero() { // package gob calls no method for a zero field either, so many methods cannot handle one
		return e.item(tagZero, 0)
	}
	data, err := marshal(p, v, at.isKey)
	if err != nil {
		return err
	}
	return e.bytes(p.tag, data)
}

func (e *Encoder) item(t tag, number uint64) error {
	e.scratch[0] = byte(t)
	_, err := e.w.Write(binary.AppendUvarint(e.scratch[:1], number))
	return err
}

func (e *Encoder) float(f float64) error { return e.item(tagFloat, math.Float64bits(f)) }

func (e *Encoder) string(s string) error {
	if err := e.item(tagString, uint64(len(s))); err != nil {
		return err
	}
	_, err := e.w.WriteString(s)
	return err
}

func (e *Encoder) bytes(t tag, b []byte) error {
	if err := e.item(t, uint64(len(b))); err != nil {
		return err
	}
	_, err := e.w.Write(b)
	return err
}

func (e *Encoder) list(p *plan, v reflect.Value, at place) error {
	if err := e.item(tagList, uint64(v.Len())); err != nil {
		return err
	}
	for i := range v.Len() {
		if err := e.value(p.elem, v.Index(i), at); err != nil {
			return err
		}
	}
	return nil
}

func (e *Encoder) entries(p *plan, v reflect.Value, at place) error {
	if err := e.item(tagMap, uint64(v.Len())); err != nil {
		return err
	}
	for entry := v.MapRange(); entry.Next(); {
		if err := e.value(p.key, entry.Key(), place{depth: at.depth, isKey: true}); err != nil {
			return err
		}
		if err := e.value(p.elem, entry.Value(), at); err != nil {
			return err
		}
	}
	return nil
}

func (e *Encoder) pointer(p *plan, v reflect.Value, at place) error {
	if at.isKey {
		return errors.New("the key of a map has a pointer, whose address would change; use the value as the key")
	}
	if err := e.item(tagPointer, 0); err != nil {
		return err
	}
	return e.value(p.elem, v.Elem(), at)
}

func (e *Encoder) fields(p *plan, v reflect.Value, at place) error {
	for _, i := range p.omitted {
		if at.isKey && !v.Field(i).IsZero() {
			return inField(p.typ, p.typ.Field(i).Name, errors.New("the key of a map would lose this field; remove its tag"))
		}
	}
	if err := e.labeled(tagStruct, &p.label); err != nil {
		return err
	}
	for i, f := range p.fields {
		if err := e.value(f.plan, v.Field(f.index), at); err != nil {
			return inField(p.typ, p.label[i], err)
		}
	}
	return nil
}

func (e *Encoder) typed(v reflect.Value, at place) error {
	r, err := lookUpType(v.Type())
	if err != nil {
		return err
	}
	if err := e.labeled(tagTyped, &r.name); err != nil {
		return err
	}
	return e.value(r.plan, v, at)
}

// labeled writes an item that refers to a label, and before it the label, if that is new.
func (e *Encoder) labeled(t tag, l *label) error {
	if number, isKnown := e.labels[l]; isKnown {
		return e.item(t, number)
	}
	number := uint64(len(e.labels))
	e.labels[l] = number
	if err := e.item(tagLabel, uint64(len(*l))); err != nil {
		return err
	}
	for _, name := range *l {
		if err := e.string(name); err != nil {
			return err
		}
	}
	return e.item(t, number)
}
