package codec

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
)

// A GobDecoder reads a stream of encoding/gob, and refuses fields that the program's types lack. Package gob would skip those,
// and does not show a stream's types. So a second pass follows the encoding that the package's documentation specifies.
type GobDecoder struct {
	input bytes.Reader
	gob   *gob.Decoder
	types map[int]gobType // by their IDs in the stream
	rest  []byte          // of the second pass
	err   error           // its first problem
}

// gobType is a type that a stream defines.
type gobType struct {
	kind      int // a field of gob's wireType
	key, elem int
	fields    []gobField
}

type gobField struct {
	name string
	id   int
}

// The kinds. Any other is a type that encodes itself.
const (
	gobArray = iota
	gobSlice
	gobStruct
	gobMap
)

// The IDs of the predefined types.
const (
	gobBool = 1 + iota
	gobInt
	gobUint
	gobFloat
	gobBytes
	gobString
	gobComplex
	gobInterface
)

// registerWithGob ignores the panic with which gob refuses to know both T and *T. It keeps the name that came first, and a
// file of format 1 has only one of them.
func registerWithGob(name string, example any) {
	defer func() { _ = recover() }()
	gob.RegisterName(name, example)
}

// NewGobDecoder begins to read a stream.
func NewGobDecoder() *GobDecoder {
	d := &GobDecoder{types: map[int]gobType{}}
	d.gob = gob.NewDecoder(&d.input)
	return d
}

// Decode reads what one call of gob's Encode has written. The decoder must not be used after an error.
func (d *GobDecoder) Decode(data []byte, pointer any) error {
	d.input.Reset(data)
	if err := d.gob.Decode(pointer); err != nil {
		return fmt.Errorf("%v; see live.Register", err)
	}
	d.rest = data
	d.uint() // the length of the first message
	d.whole(d.typeID(), reflect.TypeOf(pointer))
	return d.err
}

// typeID reads any definitions of types, and then the ID of a value's type.
func (d *GobDecoder) typeID() int {
	for {
		id := d.int()
		if id >= 0 {
			return id
		}
		d.types[-id] = d.definition()
		d.uint() // the length of the next message
	}
}

// definition reads a wireType. One of its fields is set, to a struct that begins with a CommonType.
func (d *GobDecoder) definition() (t gobType) {
	d.eachField(func(kind int) {
		t.kind = kind
		d.eachField(func(part int) {
			switch {
			case part == 0:
				d.nameAndID()
			case kind == gobStruct:
				d.repeat(func() { t.fields = append(t.fields, d.nameAndID()) })
			case kind == gobMap && part == 1:
				t.key = d.int()
			case kind == gobArray && part == 2:
				d.int() // the length, which each value repeats
			default:
				t.elem = d.int()
			}
		})
	})
	return t
}

func (d *GobDecoder) nameAndID() (f gobField) {
	d.eachField(func(part int) {
		if part == 0 {
			f.name = string(d.bytes())
		} else {
			f.id = d.int()
		}
	})
	return f
}

// whole reads a value at the top, or in an interface. Unless it is a struct, a zero precedes it there.
func (d *GobDecoder) whole(id int, t reflect.Type) {
	if d.types[id].kind != gobStruct {
		d.uint()
	}
	d.value(id, t)
}

// value reads a value that gob has decoded into a t. The shapes of the two types therefore agree.
func (d *GobDecoder) value(id int, t reflect.Type) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch id {
	case gobBool, gobInt, gobUint, gobFloat:
		d.uint()
	case gobComplex:
		d.uint()
		d.uint()
	case gobBytes, gobString:
		d.bytes()
	case gobInterface:
		d.typed()
	default:
		d.composite(d.types[id], t)
	}
}

func (d *GobDecoder) typed() {
	name := d.bytes()
	if len(name) == 0 { // nil
		return
	}
	p, err := lookUpName(string(name))
	if err != nil {
		d.fail(err)
		return
	}
	id := d.typeID()
	d.uint() // the length of the value
	d.whole(id, p.typ)
}

func (d *GobDecoder) composite(stored gobType, t reflect.Type) {
	switch stored.kind {
	case gobArray, gobSlice:
		d.repeat(func() { d.value(stored.elem, t.Elem()) })
	case gobMap:
		d.repeat(func() {
			d.value(stored.key, t.Key())
			d.value(stored.elem, t.Elem())
		})
	case gobStruct:
		d.fields(stored.fields, t)
	default:
		d.bytes()
	}
}

func (d *GobDecoder) fields(stored []gobField, t reflect.Type) {
	types := make([]reflect.Type, len(stored))
	for i, f := range stored {
		own, ok := t.FieldByName(f.name)
		if !ok || !own.IsExported() {
			d.fail(missingField(t, f.name))
			return
		}
		types[i] = own.Type
	}
	d.eachField(func(i int) {
		if i < 0 || i >= len(stored) {
			d.fail(errMalformed)
			return
		}
		d.value(stored[i].id, types[i])
	})
}

// eachField passes the index of each field of a struct that is present to a function, which must read the field.
func (d *GobDecoder) eachField(read func(index int)) {
	index := -1
	for delta := d.uint(); delta != 0; delta = d.uint() {
		index += int(delta)
		read(index)
	}
}

// repeat reads a count, and calls a function that often.
func (d *GobDecoder) repeat(read func()) {
	for n := d.uint(); n > 0 && d.err == nil; n-- {
		read()
	}
}

// uint returns 0 after a problem, which ends every loop.
func (d *GobDecoder) uint() (n uint64) {
	first := d.take(1)
	if len(first) == 0 {
		return 0
	}
	if first[0] < 0x80 {
		return uint64(first[0])
	}
	for _, b := range d.take(uint64(-first[0])) { // the first byte is the negated count of the others
		n = n<<8 | uint64(b)
	}
	return n
}

func (d *GobDecoder) int() int {
	n := d.uint()
	if n&1 == 1 {
		return ^int(n >> 1)
	}
	return int(n >> 1)
}

func (d *GobDecoder) bytes() []byte { return d.take(d.uint()) }

func (d *GobDecoder) take(size uint64) []byte {
	if size > uint64(len(d.rest)) {
		d.fail(errMalformed)
		return nil
	}
	taken := d.rest[:size]
	d.rest = d.rest[size:]
	return taken
}

func (d *GobDecoder) fail(err error) {
	if d.err == nil {
		d.err = err
	}
	d.rest = nil
}
