package timeline

import (
	"fmt"
	"reflect"
	"sync"

	"lightcone/internal/search/typenames"
)

// layout is what a snapshot needs to know about a type.
type layout struct {
	isInfrastructure bool
	isStringer       bool
	fields           []fieldLayout // of a struct
}

type fieldLayout struct {
	label      string // see variable.label
	isEmbedded bool
	isRead     bool
}

// layouts maps a reflect.Type to its *layout. A summary takes a snapshot after each of up to thousands of handlers, and asking
// package reflect about a field costs more than reading the field.
var layouts sync.Map

func layoutOf(t reflect.Type) *layout {
	if known, ok := layouts.Load(t); ok {
		return known.(*layout)
	}
	l := &layout{isInfrastructure: isInfrastructure(t), isStringer: t.Implements(reflect.TypeFor[fmt.Stringer]())}
	if t.Kind() == reflect.Struct {
		l.fields = fieldLayouts(t)
	}
	layouts.Store(t, l)
	return l
}

func fieldLayouts(t reflect.Type) (fields []fieldLayout) {
	isProtobuf := t.NumField() > 0 && t.Field(0).Type.PkgPath() == typenames.ProtobufInternals // its other fields are caches
	for field := range t.Fields() {
		isBookkeeping := field.Tag.Get("summary") == "-" || field.Tag.Get("explore") == "-"
		fields = append(fields, fieldLayout{
			label:      "." + field.Name,
			isEmbedded: field.Anonymous,
			isRead:     !isBookkeeping && (field.IsExported() || !isProtobuf),
		})
	}
	return fields
}
