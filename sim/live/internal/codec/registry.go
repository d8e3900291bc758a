package codec

import (
	"errors"
	"fmt"
	"reflect"
	"sync"
)

// registered is a type that an interface may hold.
type registered struct {
	plan *plan
	name label
}

var (
	byName sync.Map
	byType sync.Map
)

func init() {
	for _, example := range []any{
		false, "", 0, int8(0), int16(0), int32(0), int64(0), uint(0), uint8(0), uint16(0), uint32(0), uint64(0), uintptr(0),
		float32(0), float64(0), complex64(0), complex128(0),
	} {
		basic := reflect.TypeOf(example)
		for _, t := range []reflect.Type{basic, reflect.SliceOf(basic)} {
			if err := Register(t.String(), reflect.Zero(t).Interface()); err != nil {
				panic(err)
			}
		}
	}
}

// Register lets interfaces hold the type of the example. A type keeps its first name. Go's basic types, and slices of them, are
// registered from the start.
func Register(name string, example any) error {
	if example == nil {
		return errors.New("the example is nil, want a value such as Request{}")
	}
	t := reflect.TypeOf(example)
	p, err := planOf(t)
	if err != nil {
		return err
	}
	if _, isKnown := byType.Load(t); isKnown {
		return nil
	}
	r := &registered{plan: p, name: label{name}}
	if other, isTaken := byName.LoadOrStore(name, r); isTaken {
		return fmt.Errorf("%v and %v are both called %s; give one another name, as in map[string]any{\"Other\": example}",
			other.(*registered).plan.typ, t, name)
	}
	byType.Store(t, r)
	registerWithGob(name, example)
	return nil
}

func lookUpType(t reflect.Type) (*registered, error) {
	if r, ok := byType.Load(t); ok {
		return r.(*registered), nil
	}
	if _, err := planOf(t); err != nil { // Register would refuse the type, so report that first
		return nil, err
	}
	return nil, fmt.Errorf("the type %v is not registered; see live.Register", t)
}

func lookUpName(name string) (*plan, error) {
	if r, ok := byName.Load(name); ok {
		return r.(*registered).plan, nil
	}
	return nil, fmt.Errorf("no type is registered as %q; see live.Register", name)
}
