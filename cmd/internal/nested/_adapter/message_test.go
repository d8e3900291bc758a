package hunt

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// message carries one of the library's messages.
type message struct {
	kind    string
	payload payload
}

// send sends a copy of m. kind names its type, such as "Vote", so that a hunt can block or delay that type alone.
func send(env *sim.Env, to sim.NodeID, kind string, m payload) {
	env.Send(to, message{kind, clone(m)})
}

// MessageType implements sim.Typed.
func (m message) MessageType() string { return m.kind }

// String is what a summary shows, such as "Append{Term:2 Entries:[len 3]}".
func (m message) String() string { return m.kind + describe(reflect.ValueOf(m.payload)) }

// hiddenFields repeat what a summary says anyway.
var hiddenFields = []string{"From", "To", "Type", "MsgType"}

// describe formats a value briefly, without its zero fields.
func describe(v reflect.Value) string {
	switch v.Kind() {
	case reflect.Invalid:
		return ""
	case reflect.Pointer, reflect.Interface:
		return describe(v.Elem())
	case reflect.Slice, reflect.Map:
		if v.Len() == 0 {
			return ""
		}
		return fmt.Sprintf("[len %d]", v.Len())
	case reflect.Struct:
		var fields []string
		for field, value := range v.Fields() {
			isNumber := reflect.Indirect(value).CanInt() || reflect.Indirect(value).CanUint()
			if value.IsZero() || isNumber && slices.Contains(hiddenFields, field.Name) {
				continue
			}
			if text := describe(value); text != "" {
				fields = append(fields, field.Name+":"+text)
			}
		}
		return "{" + strings.Join(fields, " ") + "}"
	}
	return fmt.Sprint(v)
}

// clone copies a value as a network or a disk would, since libraries reuse their buffers. It follows only exported fields.
// If a hunt reports that a value was changed after it was sent or persisted, use the library's own encoding instead.
func clone[T any](value T) T {
	unshare(reflect.ValueOf(&value).Elem())
	return value
}

// unshare replaces everything that v refers to with a copy.
func unshare(v reflect.Value) {
	if !v.CanSet() || v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(copyOf(v.Elem()).Addr())
	case reflect.Interface:
		v.Set(copyOf(v.Elem()))
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		fallthrough
	case reflect.Array:
		if v.Type().Elem().Kind() != reflect.Uint8 {
			for i := range v.Len() {
				unshare(v.Index(i))
			}
		}
	case reflect.Map:
		m := reflect.MakeMap(v.Type())
		for pairs := v.MapRange(); pairs.Next(); {
			m.SetMapIndex(pairs.Key(), copyOf(pairs.Value()))
		}
		v.Set(m)
	case reflect.Struct:
		if t, ok := reflect.TypeAssert[time.Time](v); ok {
			v.Set(reflect.ValueOf(t.Round(0))) // every encoding drops the monotonic reading
		}
		for i := range v.NumField() {
			unshare(v.Field(i))
		}
	}
}

func copyOf(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	unshare(c)
	return c
}
