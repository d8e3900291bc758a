package timeline

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/spell"
)

// snapshot is the state of a process, by the path of each variable.
type snapshot map[string]variable

// variable is a scalar, or a whole list or large map.
type variable struct {
	field string // the innermost field that holds it, after its owner
	owner string // such as "best.", for the fields of a struct that is not behind a pointer
	key   string // such as "[2]" if it is below a map
	text  string
	size  int64  // a number's value, or a length
	hash  uint64 // of a list's contents
}

// These bound the cost of a snapshot.
const (
	mostValues   = 4000
	mostElements = 32 // of a list, counted from its end, and of a map
)

// hugeNumber is where timestamps, hashes and the states of generators begin. They tell a reader nothing.
const hugeNumber = 1e15

// truncated is a path that only a snapshot has which lacks some variables.
const truncated = "..."

// snapshotOf reads a process with its unexported fields.
func snapshotOf(process any) snapshot {
	r := reader{state: snapshot{}, open: map[uintptr]bool{}}
	r.read(reflect.ValueOf(process), "", variable{field: "state"})
	if r.values > mostValues {
		r.state[truncated] = variable{}
	}
	return r.state
}

type reader struct {
	state  snapshot
	open   map[uintptr]bool // the pointers that are being followed
	values int
}

func (r *reader) read(v reflect.Value, path string, at variable) {
	r.values++
	if !v.IsValid() || r.values > mostValues || isInfrastructure(v.Type()) {
		return
	}
	switch v.Kind() {
	case reflect.Func, reflect.Chan, reflect.UnsafePointer, reflect.Uintptr:
	case reflect.Interface:
		r.read(v.Elem(), path, at)
	case reflect.Pointer:
		if address := v.Pointer(); !r.open[address] {
			r.open[address] = true
			at.owner = ""
			r.read(v.Elem(), path, at)
			delete(r.open, address)
		}
	case reflect.Struct:
		r.readStruct(v, path, at)
	case reflect.Map:
		r.readMap(v, path, at)
	case reflect.Slice, reflect.Array:
		r.readList(v, path, at)
	default:
		at.text = spell.Line(fmt.Sprint(v), 24)
		if v.CanInt() {
			at.size = v.Int()
		} else if v.CanUint() {
			at.size = int64(v.Uint())
		}
		if max(at.size, -at.size) < hugeNumber {
			r.state[path] = at
		}
	}
}

func (r *reader) readStruct(v reflect.Value, path string, at variable) {
	for i := range v.NumField() {
		field := v.Type().Field(i)
		if field.Tag.Get("summary") == "-" {
			continue
		}
		inner := at
		inner.field = at.owner + field.Name
		if !field.Anonymous {
			inner.owner = field.Name + "."
		}
		r.read(v.Field(i), path+"."+field.Name, inner)
	}
}

func (r *reader) readMap(v reflect.Value, path string, at variable) {
	key := reflect.Zero(v.Type().Key())
	hasPlainKeys := key.CanInt() || key.CanUint() || key.Kind() == reflect.String
	if !hasPlainKeys || v.Len() > mostElements || v.Type().Elem().Size() == 0 {
		r.state[path] = at.withLength(v.Len())
		return
	}
	keys := v.MapKeys()
	sort.SliceStable(keys, func(i, k int) bool { return fmt.Sprint(keys[i]) < fmt.Sprint(keys[k]) })
	for _, key := range keys {
		at.key = fmt.Sprintf("[%v]", key)
		r.read(v.MapIndex(key), path+at.key, at)
	}
}

func (r *reader) readList(v reflect.Value, path string, at variable) {
	const shortList = 7 // such as one number for each node
	element := reflect.Zero(v.Type().Elem())
	at = at.withLength(v.Len())
	if isInfrastructure(element.Type()) {
		return
	}
	if v.Len() <= shortList && (element.CanInt() || element.CanUint() || element.Kind() == reflect.Bool) {
		at.text = fmt.Sprint(v)
	}
	outer := r.state
	r.state = snapshot{}
	for i := max(0, v.Len()-mostElements); i < v.Len(); i++ {
		r.read(v.Index(i), strconv.Itoa(i), at)
	}
	for inner, part := range r.state { // a sum does not depend on the order
		at.hash += sim.Fingerprint(inner+"="+part.text) ^ part.hash
	}
	r.state = outer
	if r.values <= mostValues { // otherwise the hash is incomplete
		r.state[path] = at
	}
}

func (v variable) withLength(n int) variable {
	v.size = int64(n)
	v.text = fmt.Sprint("len ", n)
	return v
}

// isInfrastructure reports whether a type holds no state of a protocol. Such values may also be shared with other goroutines.
func isInfrastructure(t reflect.Type) bool {
	switch t {
	case reflect.TypeFor[sim.Timer](), reflect.TypeFor[time.Time]():
		return true
	}
	if t.PkgPath() == "lightcone/protocols/kv" && t.Name() == "Client" { // its notes say all that matters
		return true
	}
	packages := []string{"lightcone/sim", "testing", "context", "sync", "os", "io", "log/slog", "math/rand", "math/rand/v2"}
	packages = append(packages, "google.golang.org/protobuf/internal/impl")
	return t.Kind() == reflect.Struct && slices.Contains(packages, t.PkgPath()) || strings.HasSuffix(t.Name(), "Logger")
}

// change is what a handler has done to a variable. A variable that does not exist has no field.
type change struct {
	path          string
	before, after variable
}

// changesFrom returns the differences from an earlier snapshot, the outermost first.
func (s snapshot) changesFrom(earlier snapshot) (changes []change) {
	_, wasPartial := earlier[truncated]
	_, isPartial := s[truncated]
	for path, v := range s {
		if old, existed := earlier[path]; v != old && (existed || !v.isZero() && !wasPartial) {
			changes = append(changes, change{path, old, v})
		}
	}
	for path, old := range earlier {
		if _, remains := s[path]; !remains && !old.isZero() && !isPartial {
			changes = append(changes, change{path: path, before: old})
		}
	}
	sort.SliceStable(changes, func(i, k int) bool {
		a, b := changes[i].path, changes[k].path
		return cmp.Or(strings.Count(a, ".")-strings.Count(b, "."), strings.Compare(a, b)) < 0
	})
	return changes
}

func (v variable) isZero() bool {
	return slices.Contains([]string{"", "0", "false", "[]", "len 0"}, v.text)
}

func (c change) field() string { return cmp.Or(c.after.field, c.before.field) }

// undoes reports whether a number has fallen, or a list has lost or replaced elements.
func (c change) undoes() bool { return c.after.size < c.before.size || c.after.text == c.before.text }

func (c change) String() string {
	name := c.field() + cmp.Or(c.after.key, c.before.key)
	switch {
	case c.after.field == "":
		return name + " is cleared"
	case c.before.text == "":
		return name + "=" + c.after.text
	case c.before.text == c.after.text:
		return name + " changes"
	}
	return fmt.Sprintf("%s %s→%s", name, c.before.text, cmp.Or(strings.TrimPrefix(c.after.text, "len "), `""`))
}

// repeats reports whether two changes seem to be of copies of one variable, such as Term and hardState.Term.
func (c change) repeats(other change) bool {
	name := func(c change) string { return c.field()[strings.LastIndex(c.field(), ".")+1:] + c.after.key }
	return strings.EqualFold(name(c), name(other)) && c.before.text == other.before.text && c.after.text == other.after.text
}
