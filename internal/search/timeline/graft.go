package timeline

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// grafted returns a process in which the variable at a path has the value that it has in another process. It modifies the
// first process, which then shares that value with the second.
func grafted(to, from sim.Process, path string) sim.Process {
	inner := unwrapped(to)
	if source := unwrapped(from); source != nil {
		graft(reflect.ValueOf(&inner).Elem(), reflect.ValueOf(source), path)
	}
	if _, isWrapper := to.(sim.Wrapper); isWrapper { // it points to the inner process, which has changed in place
		return to
	}
	return inner
}

// graft is like grafted, for parts of processes. It reports whether the path names a variable. If only one side has a part of
// the path, such as an entry of a map, graft takes the whole of that part.
func graft(to, from reflect.Value, path string) bool {
	if from.Kind() == reflect.Interface && !from.IsNil() {
		from = from.Elem()
	}
	if path == "" {
		to.Set(from)
		return true
	}
	switch to.Kind() {
	case reflect.Interface:
		if !to.IsNil() && to.Elem().Type() == from.Type() {
			inner := addressable(to.Elem())
			found := graft(inner, from, path)
			to.Set(inner)
			return found
		}
	case reflect.Pointer:
		if !to.IsNil() && !from.IsNil() {
			return graft(to.Elem(), from.Elem(), path)
		}
	case reflect.Struct:
		return graftField(to, addressable(from), path)
	case reflect.Map:
		if path[0] != '[' {
			return false
		}
		if !to.IsNil() {
			return graftEntry(to, from, path)
		}
	case reflect.Slice, reflect.Array:
		if path[0] != '[' {
			return false
		}
		index, rest, _ := strings.Cut(path[1:], "]")
		if i, err := strconv.Atoi(index); err == nil && i < min(to.Len(), from.Len()) {
			return graft(to.Index(i), from.Index(i), rest)
		}
	default:
		return false
	}
	to.Set(from)
	return true
}

// maxEmbeddings bounds the search through embedded structs, which may point to each other.
const maxEmbeddings = 8

func graftField(to, from reflect.Value, path string) bool {
	for i := range to.NumField() {
		if rest, isNamed := within(path, "."+to.Type().Field(i).Name); isNamed {
			return graft(openField(to, i), openField(from, i), rest)
		}
	}
	// A path leaves out the names of embedded structs. As in Go, the shallowest field wins, so each step gets closer to it.
	for levels := range maxEmbeddings {
		for i := range to.NumField() {
			if !to.Type().Field(i).Anonymous {
				continue
			}
			if hasFirstField(to.Field(i), path, levels) || hasFirstField(from.Field(i), path, levels) {
				return graft(openField(to, i), openField(from, i), path)
			}
		}
	}
	return false
}

// hasFirstField reports whether the first field of a path is in a value, or within some levels of the structs that it embeds.
func hasFirstField(v reflect.Value, path string, levels int) bool {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct {
		return false
	}
	for i := range v.NumField() {
		field := v.Type().Field(i)
		if _, isNamed := within(path, "."+field.Name); isNamed {
			return true
		}
		if field.Anonymous && levels > 0 && hasFirstField(v.Field(i), path, levels-1) {
			return true
		}
	}
	return false
}

func graftEntry(to, from reflect.Value, path string) bool {
	for _, key := range slices.Concat(to.MapKeys(), from.MapKeys()) {
		rest, isNamed := within(path, "["+keyText(key)+"]")
		if !isNamed {
			continue
		}
		entry := from.MapIndex(key) // if it is absent, SetMapIndex deletes the key
		if present := to.MapIndex(key); present.IsValid() && entry.IsValid() {
			present = addressable(present)
			graft(present, entry, rest)
			entry = present
		}
		to.SetMapIndex(key, entry)
		break
	}
	return true
}

// within returns the rest of a path that begins with whole labels.
func within(path, labels string) (rest string, ok bool) {
	rest, ok = strings.CutPrefix(path, labels)
	return rest, ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// overlaps reports whether one variable is a part of the other.
func overlaps(a, b string) bool {
	_, inB := within(a, b)
	_, inA := within(b, a)
	return inA || inB
}
