package codec

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"reflect"
	"slices"
	"unsafe"
)

// Reader serves many small reads, so it should have a buffer.
type Reader interface {
	io.Reader
	io.ByteReader
}

// A Decoder reads one stream. It must not be used after an error.
type Decoder struct {
	r      Reader
	labels []*readLabel
	limit  uint64 // for the sum of the lengths in the rest of the current value
}

// readLabel is a label of the stream.
type readLabel struct {
	names   label
	matched *plan    // the struct with whose fields the names were last matched
	fields  []*field // by name; nil for a field that the struct omits
}

type item struct {
	tag    tag
	number uint64
}

// NewDecoder begins to read a stream.
func NewDecoder(r Reader) *Decoder { return &Decoder{r: r} }

// Decode reads a value into the target of a pointer, which must be zero. The reader has at most limit bytes left, so no greater
// length is believed. An error of the reader is wrapped.
func (d *Decoder) Decode(pointer any, limit int64) error {
	v := reflect.ValueOf(pointer).Elem()
	p, err := planOf(v.Type())
	if err != nil {
		return err
	}
	d.limit = uint64(limit)
	return d.value(p, v, 1)
}

func (d *Decoder) value(p *plan, v reflect.Value, depth int) error {
	it, err := d.next()
	switch {
	case err != nil:
		return err
	case depth > maxDepth:
		return errTooDeep
	case it.tag == tagNil && p.mayBeNil(), it.tag == tagZero && p.encodesItself():
		return nil
	case it.tag != p.tag:
		return fmt.Errorf("the data has %s, which a %v cannot hold; restore the type", cmp.Or(tagNames[it.tag], "an unknown tag"), p.typ)
	}
	switch it.tag {
	case tagBool, tagInt, tagUint, tagFloat:
		return setNumber(v, it)
	case tagComplex:
		return d.complex(v)
	case tagString:
		s, err := d.string(it.number)
		v.SetString(s)
		return err
	case tagBytes:
		b, err := d.bytes(it.number)
		v.SetBytes(b)
		return err
	case tagList:
		return d.list(p, v, int(it.number), depth)
	case tagMap:
		return d.entries(p, v, int(it.number), depth)
	case tagPointer:
		v.Set(reflect.New(p.elem.typ))
		return d.value(p.elem, v.Elem(), depth+1)
	case tagStruct:
		return d.fields(p, v, d.labels[it.number], depth)
	case tagTyped:
		return d.typed(v, d.labels[it.number].names[0], depth)
	}
	data, err := d.bytes(it.number)
	if err != nil {
		return err
	}
	return unmarshal(p, v.Addr(), data)
}

// next returns the next item that is not a label.
func (d *Decoder) next() (item, error) {
	for {
		it, err := d.item()
		if err != nil || it.tag != tagLabel {
			return it, err
		}
		if err := d.label(it.number); err != nil {
			return it, err
		}
	}
}

// item reads a tag and its number, and checks that the number is in range.
func (d *Decoder) item() (item, error) {
	first, err := d.r.ReadByte()
	if err != nil {
		return item{}, err
	}
	number, err := binary.ReadUvarint(d.r)
	if err != nil {
		return item{}, err
	}
	isValid := true
	switch tag(first) {
	case tagString, tagBytes, tagList, tagMap, tagLabel, tagGob, tagBinary:
		if number > d.limit {
			return item{}, d.truncated()
		}
		// Each element has a byte of its own. Otherwise every level of nested lists could claim the whole limit.
		d.limit -= number
	case tagStruct:
		isValid = number < uint64(len(d.labels))
	case tagTyped:
		isValid = number < uint64(len(d.labels)) && len(d.labels[number].names) == 1
	}
	if !isValid {
		return item{}, errMalformed
	}
	return item{tag(first), number}, nil
}

// truncated returns the error for a value that is longer than the stream. The reader knows best why the stream ends.
func (d *Decoder) truncated() error {
	_, err := io.Copy(io.Discard, d.r)
	return cmp.Or(err, io.ErrUnexpectedEOF)
}

// expect returns the number of an item that must have some tag.
func (d *Decoder) expect(t tag) (uint64, error) {
	it, err := d.item()
	if err == nil && it.tag != t {
		return 0, errMalformed
	}
	return it.number, err
}

func (d *Decoder) label(names uint64) error {
	l := &readLabel{}
	for range names {
		size, err := d.expect(tagString)
		if err != nil {
			return err
		}
		name, err := d.string(size)
		if err != nil {
			return err
		}
		l.names = append(l.names, name)
	}
	d.labels = append(d.labels, l)
	return nil
}

// setNumber refuses a number for which the type has become too narrow.
func setNumber(v reflect.Value, it item) error {
	var stored any
	switch it.tag {
	case tagBool:
		v.SetBool(it.number != 0)
		return nil
	case tagInt:
		n := int64(it.number>>1) ^ -int64(it.number&1)
		if v.SetInt(n); v.Int() == n {
			return nil
		}
		stored = n
	case tagUint:
		if v.SetUint(it.number); v.Uint() == it.number {
			return nil
		}
		stored = it.number
	case tagFloat:
		f := math.Float64frombits(it.number)
		if v.SetFloat(f); isSameFloat(v.Float(), f) {
			return nil
		}
		stored = f
	}
	return tooNarrow(v, stored)
}

func isSameFloat(a, b float64) bool { return cmp.Compare(a, b) == 0 } // unlike ==, it accepts two NaNs

func tooNarrow(v reflect.Value, stored any) error {
	return fmt.Errorf("the data has %v, which a %v cannot hold; restore the type", stored, v.Type())
}

func (d *Decoder) complex(v reflect.Value) error {
	var parts [2]float64
	for i := range parts {
		bits, err := d.expect(tagFloat)
		if err != nil {
			return err
		}
		parts[i] = math.Float64frombits(bits)
	}
	c := complex(parts[0], parts[1])
	v.SetComplex(c)
	if !isSameFloat(real(v.Complex()), real(c)) || !isSameFloat(imag(v.Complex()), imag(c)) {
		return tooNarrow(v, c)
	}
	return nil
}

func (d *Decoder) bytes(size uint64) ([]byte, error) {
	b := make([]byte, size)
	_, err := io.ReadFull(d.r, b)
	return b, err
}

// string does not copy the bytes, to which nothing else refers. One string may be most of a node's state.
func (d *Decoder) string(size uint64) (string, error) {
	b, err := d.bytes(size)
	return unsafe.String(unsafe.SliceData(b), len(b)), err
}

func (d *Decoder) list(p *plan, v reflect.Value, length, depth int) error {
	if v.Kind() == reflect.Slice {
		v.Set(reflect.MakeSlice(p.typ, length, length))
	}
	if v.Len() != length {
		return tooNarrow(v, fmt.Sprint(length, " elements"))
	}
	for i := range length {
		if err := d.value(p.elem, v.Index(i), depth+1); err != nil {
			return err
		}
	}
	return nil
}

func (d *Decoder) entries(p *plan, v reflect.Value, length, depth int) error {
	v.Set(reflect.MakeMapWithSize(p.typ, length))
	key := reflect.New(p.key.typ).Elem()
	elem := reflect.New(p.elem.typ).Elem()
	for range length {
		key.SetZero()
		elem.SetZero()
		if err := d.value(p.key, key, depth+1); err != nil {
			return err
		}
		if err := d.value(p.elem, elem, depth+1); err != nil {
			return err
		}
		if !key.Comparable() {
			return errMalformed
		}
		v.SetMapIndex(key, elem)
	}
	if v.Len() != length {
		return fmt.Errorf("the data has keys that are equal in a %v; restore the fields that tell them apart", p.typ)
	}
	return nil
}

// fields leaves a field zero if the data lacks it.
func (d *Decoder) fields(p *plan, v reflect.Value, l *readLabel, depth int) error {
	fields, err := l.match(p)
	if err != nil {
		return err
	}
	for i, f := range fields {
		if f == nil {
			err = d.skip(depth + 1)
		} else {
			err = d.value(f.plan, v.Field(f.index), depth+1)
		}
		if err != nil {
			return inField(p.typ, l.names[i], err)
		}
	}
	return nil
}

// match returns the field of a struct for each name.
func (l *readLabel) match(p *plan) ([]*field, error) {
	if l.matched == p {
		return l.fields, nil
	}
	fields := make([]*field, len(l.names))
	for i, name := range l.names {
		isSkipped := slices.ContainsFunc(p.omitted, func(index int) bool { return p.typ.Field(index).Name == name })
		if at := slices.Index(p.label, name); at >= 0 {
			fields[i] = &p.fields[at]
		} else if !isSkipped {
			return nil, missingField(p.typ, name)
		}
	}
	l.matched = p
	l.fields = fields
	return fields, nil
}

func (d *Decoder) typed(v reflect.Value, name string, depth int) error {
	p, err := lookUpName(name)
	if err != nil {
		return err
	}
	if !p.typ.AssignableTo(v.Type()) {
		return tooNarrow(v, "a "+name)
	}
	inner := reflect.New(p.typ).Elem()
	if err := d.value(p, inner, depth+1); err != nil {
		return err
	}
	v.Set(inner)
	return nil
}

// skip reads a value of any type, even one that is no longer registered.
func (d *Decoder) skip(depth int) error {
	it, err := d.next()
	if err != nil {
		return err
	}
	if depth > maxDepth {
		return errTooDeep
	}
	var parts uint64
	switch it.tag {
	case tagString, tagBytes, tagGob, tagBinary:
		_, err := io.CopyN(io.Discard, d.r, int64(it.number))
		return err
	case tagPointer, tagTyped:
		parts = 1
	case tagComplex:
		parts = 2
	case tagList:
		parts = it.number
	case tagMap:
		parts = 2 * it.number
	case tagStruct:
		parts = uint64(len(d.labels[it.number].names))
	}
	for range parts {
		if err := d.skip(depth + 1); err != nil {
			return err
		}
	}
	return nil
}
