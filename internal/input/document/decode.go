package document

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// Decoder fills Go values from a document. It is used together with a JSON Schema generated from their types, and
// reports only what a schema cannot express well: strings with their own syntax, such as durations and distributions.
// It skips a value of the wrong type, which the schema reports.
type Decoder struct {
	Problems Problems
	own      []string // paths of composites, and of lists whose items have been reported
}

// composite is implemented by types that can be written in several ways, such as a number or a mapping. A schema cannot
// give good errors for such types, so they validate themselves.
type composite interface {
	Fill(d *Decoder, v *Value, path string)
}

// Into decodes v into the value that ptr points to.
func (d *Decoder) Into(v *Value, ptr any, path string) {
	d.decode(v, reflect.ValueOf(ptr).Elem(), path)
}

// decode decodes v into dst, which must be settable.
func (d *Decoder) decode(v *Value, dst reflect.Value, path string) {
	if distribution, ok := dst.Addr().Interface().(*Law); ok && v.Get(prometheusKey) != nil {
		d.own, d.Problems = append(d.own, path), append(d.Problems, distribution.setHistogram(v, path)...)
		return
	}
	switch t := dst.Addr().Interface().(type) {
	case scalar:
		d.scalar(v, t, path)
		return
	case composite:
		d.own = append(d.own, path)
		t.Fill(d, v, path)
		return
	}
	if dst.Type() == DurationType {
		var t Duration
		d.scalar(v, &t, path)
		dst.SetInt(int64(t))
		return
	}
	switch dst.Kind() {
	case reflect.Pointer:
		dst.Set(reflect.New(dst.Type().Elem()))
		d.decode(v, dst.Elem(), path)
	case reflect.Struct:
		d.mapping(v, dst, path)
	case reflect.Slice:
		d.sequence(v, dst, path)
	case reflect.Map:
		d.entries(v, dst, path)
	default:
		d.basic(v, dst, path)
	}
}

// Bad reports a problem with a value. If got is empty, the value itself is quoted.
func (d *Decoder) Bad(v *Value, path, got, want string) {
	if got == "" {
		got = v.String()
	}
	d.Problems = append(d.Problems, v.Problem(path, got, want))
}

// Foreign filters ps, dropping problems inside values that validate themselves with a Fill method.
func (d *Decoder) Foreign(ps Problems) Problems {
	return slices.DeleteFunc(ps, func(p Problem) bool {
		return slices.ContainsFunc(d.own, func(path string) bool {
			rest, inside := strings.CutPrefix(p.Path, path)
			return inside && (rest == "" || rest[0] == '.' || rest[0] == '[')
		})
	})
}

// Form decodes a mapping into a struct, and checks it against the struct's own schema.
func (d *Decoder) Form(v *Value, into any, s *Schema, path string) {
	sub := &Decoder{}
	sub.Into(v, into, "$")
	for _, p := range Merge(sub.Problems, s.Check(v)) {
		p.Path = path + strings.TrimPrefix(p.Path, "$")
		d.Problems = append(d.Problems, p)
	}
}

func (d *Decoder) scalar(v *Value, s scalar, path string) {
	for c := s.Set(v); c != nil; c = c.next {
		wrong := cmp.Or(c.item, v)
		got := cmp.Or(c.got, wrong.String())
		problem := wrong.Problem(path, got, c.want)
		if c.offset >= 0 {
			problem = wrong.ProblemAt(c.offset, path, got, c.want)
		}
		problem.Edit = missingUnit(s, wrong, path)
		if c.item != nil { // the schema would report the item again
			d.own = append(d.own, path)
		}
		d.Problems = append(d.Problems, problem)
	}
}

func (d *Decoder) mapping(v *Value, dst reflect.Value, path string) {
	for i, name := range keysOfFields(dst.Type()) {
		if name == "" {
			continue
		}
		switch child := v.Get(name); {
		case child == nil:
		case child.Shape == Sequence && dst.Type().Field(i).Tag.Get("list") == "nodes":
			distribution := &Law{}
			dst.Field(i).Set(reflect.ValueOf(distribution))
			d.scalar(child, (*distributionByNode)(distribution), Member(path, name))
		default:
			d.decode(child, dst.Field(i), Member(path, name))
		}
	}
}

// fieldKeys caches the results of keysOfFields, by type.
var fieldKeys sync.Map

// keysOfFields returns the key from which each field of a struct is decoded, or "" if it has none.
func keysOfFields(t reflect.Type) []string {
	if keys, ok := fieldKeys.Load(t); ok {
		return keys.([]string)
	}
	keys := make([]string, t.NumField())
	for i := range keys {
		name, _, _ := strings.Cut(t.Field(i).Tag.Get("yaml"), ",")
		if name != "-" && t.Field(i).Type.Kind() != reflect.Interface {
			keys[i] = name
		}
	}
	fieldKeys.Store(t, keys)
	return keys
}

// entries decodes a mapping with arbitrary keys into a map from strings.
func (d *Decoder) entries(v *Value, dst reflect.Value, path string) {
	if v.Shape != Mapping || dst.Type().Key() != reflect.TypeFor[string]() {
		return
	}
	dst.Set(reflect.MakeMap(dst.Type()))
	for _, k := range v.Keys {
		element := reflect.New(dst.Type().Elem()).Elem()
		d.decode(k.Value, element, Member(path, k.Name))
		dst.SetMapIndex(reflect.ValueOf(k.Name), element)
	}
}

func (d *Decoder) sequence(v *Value, dst reflect.Value, path string) {
	if v.Shape != Sequence {
		return
	}
	dst.Set(reflect.MakeSlice(dst.Type(), len(v.Items), len(v.Items)))
	for i, item := range v.Items {
		d.decode(item, dst.Index(i), Element(path, i))
	}
}

func (d *Decoder) basic(v *Value, dst reflect.Value, path string) {
	if dst.CanFloat() || dst.CanInt() || dst.CanUint() {
		if c := v.Numeric(!dst.CanFloat()); c != nil {
			d.Bad(v, path, c.got, c.want)
			return
		}
	}
	switch {
	case dst.Kind() == reflect.String && v.Shape == Text:
		dst.SetString(v.Raw)
	case dst.Kind() == reflect.Bool && v.Shape == Boolean:
		dst.SetBool(v.Raw == "true")
	case v.Shape != Number:
	case dst.CanFloat():
		dst.SetFloat(v.float())
	case dst.CanInt():
		d.integer(v, dst, path)
	case dst.CanUint():
		if u, ok := asUint(v.numeral()); ok && !dst.OverflowUint(u) {
			dst.SetUint(u)
			return
		}
		d.Problems = append(d.Problems, v.Problem(path, v.String(), "an integer that fits "+dst.Kind().String()))
	}
}

func (d *Decoder) integer(v *Value, dst reflect.Value, path string) {
	switch n := v.numeral().(type) {
	case int64:
		if !dst.OverflowInt(n) {
			dst.SetInt(n)
			return
		}
	case float64: // 3.0 and 2e3 are integers too
		if n == math.Trunc(n) && math.Abs(n) < 1<<53 && !dst.OverflowInt(int64(n)) {
			dst.SetInt(int64(n))
			return
		}
		if n != math.Trunc(n) {
			return // the schema reports this
		}
	}
	d.Problems = append(d.Problems, v.Problem(path, v.String(), "an integer that fits "+dst.Kind().String()))
}

func asUint(n any) (uint64, bool) {
	switch n := n.(type) {
	case int64:
		return uint64(n), n >= 0
	case uint64:
		return n, true
	case float64:
		return uint64(n), n >= 0 && n < 1<<53 && n == math.Trunc(n)
	}
	return 0, false
}

// Merge appends more to problems, skipping paths that problems already covers. The decoder's message about a value is
// clearer than the schema's.
func Merge(problems, more Problems) Problems {
	spoken := make(map[string]bool, len(problems))
	for _, p := range problems {
		spoken[p.Path] = true
	}
	for _, p := range more {
		if !spoken[p.Path] {
			problems = append(problems, p)
		}
	}
	return problems
}
