package document

import (
	"cmp"
	"encoding/json"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/invopop/jsonschema"
)

// SetDefaults gives each property of a struct's schema the value of its field as the default.
func SetDefaults(s *jsonschema.Schema, defaults any) {
	value := reflect.Indirect(reflect.ValueOf(defaults))
	if value.Kind() != reflect.Struct {
		return
	}
	for _, field := range reflect.VisibleFields(value.Type()) {
		name, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		key := property(s, cmp.Or(name, field.Name))
		if v, err := value.FieldByIndexErr(field.Index); err == nil && key != nil && field.IsExported() {
			key.Default = asWritten(v)
		}
	}
}

// asWritten returns a scalar or a list as a scenario would write it. It returns nil for an empty list, and for other types.
func asWritten(v reflect.Value) any {
	switch {
	case v.Type() == DurationType:
		return time.Duration(v.Int()).String()
	case v.CanInt(), v.CanUint(), v.Kind() == reflect.Bool, v.Kind() == reflect.String:
		return v.Interface()
	case v.CanFloat() && !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0): // JSON has only finite numbers
		return v.Interface()
	case v.Kind() == reflect.Slice && v.Len() > 0 && asWritten(v.Index(0)) != nil:
		list := make([]any, v.Len())
		for i := range list {
			list[i] = asWritten(v.Index(i))
		}
		return list
	}
	return nil
}

// describedDefault matches a description that ends with a default of one word, as in "number of keys; default: 10".
var describedDefault = regexp.MustCompile(`; (?:default:|by default) (\S+)$`)

// CopyDescribedDefaults sets the default of each key whose description ends with a literal one, so that a default is
// written only once. A word such as "forever" is no literal.
func CopyDescribedDefaults(s *jsonschema.Schema) {
	if m := describedDefault.FindStringSubmatch(s.Description); m != nil && s.Default == nil {
		word := m[1]
		isQuantity := unicode.IsDigit(rune(word[0]))
		switch {
		case json.Valid([]byte(word)): // a number or a boolean
			s.Default = json.RawMessage(word)
		case isQuantity, slices.Contains(s.Enum, any(word)):
			s.Default = word
		}
	}
	for _, part := range partsOf(s) {
		CopyDescribedDefaults(part)
	}
}
