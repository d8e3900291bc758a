package live

import (
	"encoding"
	"encoding/gob"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"sync"
	"time"

	"lightcone/sim"
)

func init() {
	Register(map[string]any{
		"sim.Local":     sim.Local(0),
		"sim.NodeID":    sim.NodeID(0),
		"sim.Words":     sim.Words{},
		"time.Duration": time.Duration(0),
	})
}

// Register declares the types of messages and stored values, and of the values in their interface fields, by an example of
// each. Call it in an init function that the program and its tests share. Timer tags, notes, a node's messages to itself, and
// Go's basic types need no declaration.
//
// Files know a type by its name without the package. An argument of type map[string]any, such as raft.Types(), gives its own
// name to each of its examples. Use that to tell two types of one name apart, or to keep the stored name of a renamed type.
// Files also know a field by its name, so a renamed field reads as zero.
//
// Register panics if encoding/gob would silently leave out a field, such as an unexported one. Tag a field that may be lost,
// such as a cache, with `live:"-"`.
func Register(examples ...any) {
	for _, example := range examples {
		named, hasNames := example.(map[string]any)
		if !hasNames {
			named = map[string]any{qualifier.ReplaceAllString(fmt.Sprintf("%T", example), ""): example}
		}
		for name, v := range named {
			if err := register(name, v); err != nil {
				panic("live: Register: " + err.Error())
			}
		}
	}
}

// qualifier matches the package before the name of a type. In a type argument, that is its whole path.
var qualifier = regexp.MustCompile(`[\pL\pN_./~%-]+\.`)

var (
	typeOfName sync.Map
	nameOfType sync.Map
)

func register(name string, example any) error {
	if example == nil {
		return errors.New("the example is nil, want a value such as Request{}")
	}
	t := reflect.TypeOf(example)
	if err := checkFields(t, t.String(), map[reflect.Type]bool{}); err != nil {
		return err
	}
	if _, isKnown := nameOfType.Load(t); isKnown || isBasic(t) {
		return nil
	}
	if other, isTaken := typeOfName.LoadOrStore(name, t); isTaken {
		return fmt.Errorf("%v and %v are both called %s; give one another name, as in map[string]any{\"Other\": example}", other, t, name)
	}
	nameOfType.Store(t, name)
	gob.RegisterName(name, example)
	return nil
}

// isBasic reports whether package gob has registered a type itself.
func isBasic(t reflect.Type) bool {
	if t.Kind() == reflect.Slice && t.Name() == "" {
		t = t.Elem()
	}
	return t.PkgPath() == "" && t.Name() == t.Kind().String()
}

// checkFields returns an error if a value of some type could lose a field.
func checkFields(t reflect.Type, path string, seen map[reflect.Type]bool) error {
	if seen[t] || encodesItself(t) {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Func, reflect.Chan:
		return fmt.Errorf("%s is a %v, which cannot be encoded", path, t.Kind())
	case reflect.Map:
		if err := checkFields(t.Key(), path+"[key]", seen); err != nil {
			return err
		}
		return checkFields(t.Elem(), path, seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return checkFields(t.Elem(), path, seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if mayBeLost(f) {
				continue
			}
			if !f.IsExported() {
				return fmt.Errorf("%s.%s is unexported and would be lost; export it, or tag it `live:\"-\"`", path, f.Name)
			}
			if err := checkFields(f.Type, path+"."+f.Name, seen); err != nil {
				return err
			}
		}
	}
	return nil
}

func mayBeLost(f reflect.StructField) bool { return f.Tag.Get("live") == "-" || f.Type.Size() == 0 }

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[gob.GobEncoder]()) || p.Implements(reflect.TypeFor[encoding.BinaryMarshaler]())
}
