package live

import (
	"bytes"
	"fmt"
	"reflect"
	"sync"

	"lightcone/sim"
)

// Encodable is an observer for sim.Config.Observers. It fails a simulated run at the first message or stored value that
// would not come back as it was, and names the field or the type that is not registered. It allows an empty slice to come back
// as nil. Like any observer, it makes a hunt use one core.
type Encodable struct{}

// Wants selects the events for Observe.
func (Encodable) Wants(k sim.Kind) bool { return k == sim.Send || k == sim.Persist }

// Observe implements sim.Observer.
func (e Encodable) Observe(event *sim.Event) {
	if !e.Wants(event.Kind) || event.Value == nil || event.Kind == sim.Send && event.From == event.To {
		return
	}
	if err := survives(event.Value); err != nil {
		panic("live: " + err.Error())
	}
}

// loopback is a stream to itself. A new stream would spend most of its time on describing types.
type loopback struct {
	wire bytes.Buffer
	out  *encoder
	in   *decoder
}

var loopbacks = sync.Pool{New: func() any {
	l := &loopback{out: newEncoder(maxState)}
	l.in = newDecoder(&l.wire, maxState)
	return l
}}

func survives(value any) error {
	l := loopbacks.Get().(*loopback)
	sent, got := letter{value}, letter{}
	frame, err := l.out.append(l.wire.AvailableBuffer(), sent)
	if err == nil {
		l.wire.Write(frame)
		_, err = l.in.decode(&got)
	}
	if err != nil {
		t := reflect.TypeOf(value)
		if lost := checkFields(t, t.String(), map[reflect.Type]bool{}); lost != nil {
			return lost
		}
		return fmt.Errorf("a %v cannot be encoded: %w", t, err)
	}
	loopbacks.Put(l)
	if path, ok := same(reflect.ValueOf(sent).Field(0), reflect.ValueOf(got).Field(0)); !ok {
		return fmt.Errorf("%T%s would change: %+v comes back as the %T %+v", value, path, value, got.Message, got.Message)
	}
	return nil
}

// same compares two values of one type, and returns the path of their first difference.
func same(a, b reflect.Value) (path string, ok bool) {
	if !b.IsValid() { // a map has lost the key
		return "", false
	}
	switch a.Kind() {
	case reflect.Pointer, reflect.Interface:
		if a.IsNil() || b.IsNil() || a.Elem().Type() != b.Elem().Type() {
			return "", a.IsNil() && b.IsNil()
		}
		return same(a.Elem(), b.Elem())
	case reflect.Struct:
		// A type that encodes itself may rebuild its private fields in another way. It may also have only inherited the method,
		// as from an embedded time.Time, and then loses all its other fields.
		isOpaque := encodesItself(a.Type())
		for i := range a.NumField() {
			field := a.Type().Field(i)
			if mayBeLost(field) || isOpaque && !field.IsExported() {
				continue
			}
			if path, ok := same(a.Field(i), b.Field(i)); !ok {
				return "." + field.Name + path, false
			}
		}
		return "", true
	case reflect.Slice, reflect.Array:
		for i := range min(a.Len(), b.Len()) {
			if path, ok := same(a.Index(i), b.Index(i)); !ok {
				return fmt.Sprintf("[%d]%s", i, path), false
			}
		}
		return "", a.Len() == b.Len()
	case reflect.Map:
		return "", a.Len() == b.Len() && sameValues(a, b)
	case reflect.Func:
		return "", a.IsNil()
	}
	return "", a.Equal(b) || !a.Equal(a) && !b.Equal(b) // NaN
}

// sameValues names no key, since the first that differs would depend on the order of the map.
func sameValues(a, b reflect.Value) bool {
	for key, value := range a.Seq2() {
		if _, ok := same(value, b.MapIndex(key)); !ok {
			return false
		}
	}
	return true
}
