package trace

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strconv"
	"time"
	"unicode/utf8"

	"lightcone/sim"
)

const (
	maxText   = 16 << 10 // the maximum text length of a value, in bytes; longer text ends in an ellipsis
	maxJSON   = 64 << 10 // the maximum JSON length of a value, in bytes
	maxNested = 12       // the maximum nesting depth in a value's text
)

const ellipsis = "…"

var (
	stringerType = reflect.TypeFor[fmt.Stringer]()
	errorType    = reflect.TypeFor[error]()
	durationType = reflect.TypeFor[time.Duration]()
	timeType     = reflect.TypeFor[sim.Time]()
	localType    = reflect.TypeFor[sim.Local]()
	nodeType     = reflect.TypeFor[sim.NodeID]()
)

// Renamed is a value whose Go type has moved since traces of it were written. TraceType returns the old type name, so
// that old and new traces can be compared. An empty result means the current Go name.
type Renamed interface{ TraceType() string }

// typeOf returns the name of a value's type, or "" for nil.
func typeOf(v any) string {
	switch v.(type) {
	case nil:
		return ""
	case string:
		return "string"
	case sim.Words, *sim.Words:
		return "sim.Words"
	}
	t := reflect.TypeOf(v)
	if r, ok := v.(Renamed); ok && t.Kind() != reflect.Pointer {
		if name := r.TraceType(); name != "" {
			return name
		}
	}
	return t.String()
}

// appendText appends a value as text, using its String or Error method, or else its named fields. The text is the same
// in every run, because pointers are dereferenced and map entries are sorted.
func appendText(dst []byte, v any) []byte {
	start := len(dst)
	switch v := v.(type) {
	case nil:
		return dst
	case string:
		dst = append(dst, v...)
	case *sim.Words:
		dst = appendWords(dst, *v)
	case sim.Words:
		dst = appendWords(dst, v)
	default:
		p := printer{dst: dst, limit: start + maxText}
		p.top(v)
		dst = p.dst
	}
	return tidy(dst, start)
}

func appendWords(dst []byte, w sim.Words) []byte {
	for i, u := range [...]uint64{w.A, w.B, w.C} {
		if i > 0 {
			dst = append(dst, ' ')
		}
		dst = strconv.AppendUint(dst, u, 10)
	}
	return dst
}

// tidy makes dst[start:] valid UTF-8, and truncates it to maxText bytes plus an ellipsis.
func tidy(dst []byte, start int) []byte {
	if len(dst)-start > maxText {
		end := start + maxText
		for end > start && !utf8.RuneStart(dst[end]) {
			end--
		}
		dst = append(dst[:end], ellipsis...)
	}
	if !utf8.Valid(dst[start:]) {
		dst = append(dst[:start], string([]rune(string(dst[start:])))...)
	}
	return dst
}

// tidyText is tidy for a string.
func tidyText(s string) string {
	if len(s) <= maxText && utf8.ValidString(s) {
		return s
	}
	return string(tidy([]byte(s), 0))
}

// printer formats values by reflection, until its output exceeds limit.
type printer struct {
	dst   []byte
	limit int
	depth int
}

func (p *printer) puts(s string) { p.dst = append(p.dst, s...) }

// top prints a top-level value. Unlike nested values, a named struct or number is printed with its type name.
func (p *printer) top(value any) {
	v := reflect.ValueOf(value)
	if s, ok := value.(fmt.Stringer); ok && v.Kind() != reflect.Pointer { // the usual case needs no search of methods
		p.puts(s.String())
		return
	}
	if p.byMethod(v) {
		return
	}
	for v.Kind() == reflect.Pointer && !v.IsNil() {
		v = v.Elem()
		if p.byMethod(v) {
			return
		}
	}
	name := v.Type().Name()
	switch {
	case v.Kind() == reflect.Struct:
		p.puts(name)
		if v.NumField() > 0 || name == "" {
			p.print(v)
		}
	case v.Type().PkgPath() == "" || known(v.Type()):
		p.print(v)
	default:
		p.puts(name)
		p.puts("(")
		p.print(v)
		p.puts(")")
	}
}

// byMethod prints v with its String or Error method, and reports whether it could.
func (p *printer) byMethod(v reflect.Value) bool {
	if !v.IsValid() || !v.CanInterface() || v.Kind() == reflect.Pointer && v.IsNil() {
		return false
	}
	switch {
	case v.Type().Implements(stringerType):
		p.puts(v.Interface().(fmt.Stringer).String())
	case v.Type().Implements(errorType):
		p.puts(v.Interface().(error).Error())
	default:
		return false
	}
	return true
}

// known reports whether the printer has built-in formatting for a type. Such a type prints correctly even in an unexported
// field, where its String method cannot be called.
func known(t reflect.Type) bool {
	return t == durationType || t == timeType || t == localType || t == nodeType
}

func (p *printer) print(v reflect.Value) {
	if len(p.dst) > p.limit || p.depth > maxNested {
		p.puts(ellipsis)
		return
	}
	if p.byMethod(v) {
		return
	}
	p.depth++
	defer func() { p.depth-- }()
	switch v.Kind() {
	case reflect.Bool:
		p.dst = strconv.AppendBool(p.dst, v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		p.integer(v)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		p.dst = strconv.AppendUint(p.dst, v.Uint(), 10)
	case reflect.Float32, reflect.Float64:
		p.dst = strconv.AppendFloat(p.dst, v.Float(), 'g', -1, v.Type().Bits())
	case reflect.Complex64, reflect.Complex128:
		p.puts(strconv.FormatComplex(v.Complex(), 'g', -1, v.Type().Bits()))
	case reflect.String:
		p.dst = strconv.AppendQuote(p.dst, v.String())
	case reflect.Struct:
		p.structure(v)
	case reflect.Slice, reflect.Array:
		p.list(v)
	case reflect.Map:
		p.mapping(v)
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			p.puts("nil")
			return
		}
		p.print(v.Elem())
	default:
		p.puts(v.Kind().String())
	}
}

func (p *printer) integer(v reflect.Value) {
	switch v.Type() {
	case durationType, timeType, localType:
		p.puts(time.Duration(v.Int()).String())
	case nodeType:
		p.puts(sim.NodeID(v.Int()).String())
	default:
		p.dst = strconv.AppendInt(p.dst, v.Int(), 10)
	}
}

func (p *printer) structure(v reflect.Value) {
	p.puts("{")
	for i := range v.NumField() {
		if i > 0 {
			p.puts(" ")
		}
		p.puts(v.Type().Field(i).Name)
		p.puts(":")
		p.print(v.Field(i))
	}
	p.puts("}")
}

func (p *printer) list(v reflect.Value) {
	if v.Type().Elem().Kind() == reflect.Uint8 && v.Kind() == reflect.Slice {
		p.dst = strconv.AppendQuote(p.dst, string(v.Bytes()))
		return
	}
	p.puts("[")
	for i := range v.Len() {
		if i > 0 {
			p.puts(" ")
		}
		if len(p.dst) > p.limit {
			p.puts(ellipsis)
			break
		}
		p.print(v.Index(i))
	}
	p.puts("]")
}

// mapping prints a map with its entries sorted by their text. The order of ties does not matter, because their text is
// identical.
func (p *printer) mapping(v reflect.Value) {
	entries := make([]string, 0, v.Len())
	for _, k := range v.MapKeys() { //det:ok the entries are sorted below
		entry := printer{limit: maxText, depth: p.depth}
		entry.print(k)
		entry.puts(":")
		entry.print(v.MapIndex(k))
		entries = append(entries, string(entry.dst))
	}
	sort.SliceStable(entries, func(i, j int) bool { return byNumber(entries[i], entries[j]) < 0 })
	p.puts("{")
	for i, e := range entries {
		if i > 0 {
			p.puts(" ")
		}
		p.puts(e)
	}
	p.puts("}")
}

// byNumber orders strings so that leading integers sort numerically.
func byNumber(a, b string) int {
	if c := cmp.Compare(leadingDigits(a), leadingDigits(b)); c != 0 {
		return c
	}
	return cmp.Compare(a, b)
}

func leadingDigits(s string) int {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return i
		}
	}
	return len(s)
}

// jsonOf returns a value's JSON, or "" if the JSON is unavailable, empty, too long or too deeply nested.
func jsonOf(v any) string {
	if v == nil {
		return ""
	}
	b, err := json.Marshal(v)
	if err != nil || len(b) > maxJSON || string(b) == "{}" {
		return ""
	}
	if !utf8.Valid(b) || depthOf(b) > maxDepth {
		return ""
	}
	return string(b)
}

// depthOf returns the nesting depth of valid JSON.
func depthOf(b []byte) (most int) {
	depth, quoted := 0, false
	for i := 0; i < len(b); i++ {
		switch c := b[i]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			i++
		case !quoted && (c == '{' || c == '['):
			depth++
			most = max(most, depth)
		case !quoted && (c == '}' || c == ']'):
			depth--
		}
	}
	return most
}
