package codec

import (
	"fmt"
	"reflect"
	"sync"
)

// plan says how the values of one type are encoded.
type plan struct {
	typ       reflect.Type
	tag       tag   // of a value that is not nil
	key, elem *plan // of a map, a list or a pointer

	fields  []field // of a struct: those that are encoded
	label   label   // their names
	omitted []int   // the indexes of the other fields
}

type field struct {
	index int
	*plan
}

// A label is a list of names, which a stream spells out only once. Its address identifies it.
type label []string

var plans sync.Map // by reflect.Type

// planOf returns an error if a value of the type could lose a field.
func planOf(t reflect.Type) (*plan, error) {
	if known, ok := plans.Load(t); ok {
		return known.(*plan), nil
	}
	p, err := planner{}.plan(t, t.String())
	if err != nil {
		return nil, err
	}
	plans.Store(t, p)
	return p, nil
}

// planner has the plans that were begun, to which a recursive type refers.
type planner map[reflect.Type]*plan

func (begun planner) plan(t reflect.Type, path string) (p *plan, err error) {
	if p := begun[t]; p != nil {
		return p, nil
	}
	p = &plan{typ: t, tag: tagOf(t)}
	begun[t] = p
	switch p.tag {
	case tagNil:
		err = fmt.Errorf("%s is a %v, which cannot be encoded", path, t.Kind())
	case tagPointer, tagList:
		p.elem, err = begun.plan(t.Elem(), path)
	case tagMap:
		if p.key, err = begun.plan(t.Key(), path+"[key]"); err == nil {
			p.elem, err = begun.plan(t.Elem(), path)
		}
	case tagStruct:
		err = begun.planFields(p, path)
	}
	return p, err
}

func (begun planner) planFields(p *plan, path string) error {
	for i := range p.typ.NumField() {
		f := p.typ.Field(i)
		if isOmitted(f) {
			p.omitted = append(p.omitted, i)
			continue
		}
		if !f.IsExported() {
			return fmt.Errorf("%s.%s is unexported and would be lost; export it, or tag it `live:\"-\"`", path, f.Name)
		}
		inner, err := begun.plan(f.Type, path+"."+f.Name)
		if err != nil {
			return err
		}
		p.fields = append(p.fields, field{i, inner})
		p.label = append(p.label, f.Name)
	}
	return nil
}

// isOmitted reports whether a field may be lost.
func isOmitted(f reflect.StructField) bool {
	isMarker := !f.IsExported() && f.Type.Size() == 0
	return isMarker || f.Tag.Get("live") == "-"
}

// tagOf returns tagNil for a type that cannot be encoded.
func tagOf(t reflect.Type) tag {
	if own, ok := ownEncoding(t); ok {
		return own
	}
	switch t.Kind() {
	case reflect.Bool:
		return tagBool
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return tagInt
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return tagUint
	case reflect.Float32, reflect.Float64:
		return tagFloat
	case reflect.Complex64, reflect.Complex128:
		return tagComplex
	case reflect.String:
		return tagString
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			return tagBytes
		}
		return tagList
	case reflect.Array:
		return tagList
	case reflect.Map:
		return tagMap
	case reflect.Pointer:
		return tagPointer
	case reflect.Struct:
		return tagStruct
	case reflect.Interface:
		return tagTyped
	}
	return tagNil
}

func (p *plan) encodesItself() bool { return p.tag == tagGob || p.tag == tagBinary }

// mayBeNil reports whether tagNil can stand for a value of the type.
func (p *plan) mayBeNil() bool {
	switch p.typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		return true
	}
	return false
}
