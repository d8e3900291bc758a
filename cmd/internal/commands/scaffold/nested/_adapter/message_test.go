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
func (m message) String() string {
	text := describe(reflect.ValueOf(m.payload), 0)
	if text != "" && !strings.HasPrefix(text, "{") {
		text = "{" + text + "}"
	}
	return m.kind + text
}

// hiddenFields repeat what a summary says anyway.
var hiddenFields = []string{"From", "To", "Type", "MsgType"}

// protobuf matches the generated types, whose own text is long and varies from build to build.
var protobuf = reflect.TypeFor[interface{ ProtoMessage() }]()

// describe formats a value briefly, without its zero fields.
func describe(v reflect.Value, depth int) string {
	const maxDepth = 4
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if !v.IsValid() {
		return ""
	}
	v = accessible(v)
	isProtobuf := v.Addr().Type().Implements(protobuf)
	switch own := v.Addr().Interface().(type) {
	case *time.Time:
		return own.Format(time.RFC3339Nano)
	case fmt.Stringer, error:
		if !isProtobuf {
			return fmt.Sprint(own)
		}
	}
	switch v.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer: // an address differs from run to run
		return ""
	case reflect.Slice, reflect.Map:
		if v.Len() == 0 {
			return ""
		}
		return fmt.Sprintf("[len %d]", v.Len())
	case reflect.Struct:
		if depth == maxDepth {
			return "{…}"
		}
		return describeFields(v, isProtobuf, depth+1)
	}
	return fmt.Sprint(v)
}

func describeFields(v reflect.Value, isProtobuf bool, depth int) string {
	var fields []string
	for field, value := range v.Fields() {
		isCache := isProtobuf && field.Tag.Get("protobuf")+field.Tag.Get("protobuf_oneof") == ""
		if isCache || value.IsZero() {
			continue
		}
		target := reflect.Indirect(value)
		isNumber := target.CanInt() || target.CanUint()
		if isNumber && (target.IsZero() || slices.Contains(hiddenFields, field.Name)) {
			continue
		}
		if text := describe(accessible(value), depth); text != "" {
			fields = append(fields, field.Name+":"+text)
		}
	}
	return "{" + strings.Join(fields, " ") + "}"
}

// accessible returns an equal value whose methods can be called, even those of a pointer or of an unexported field.
func accessible(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
	}
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}
