package untimed

import (
	"reflect"
	"slices"
	"sort"

	"lightcone/internal/search/typenames"
	"lightcone/sim"
)

// region is the memory that one pointer, slice or map refers to. Addresses differ from run to run, so only the offsets
// between overlapping regions may affect the search.
type region struct {
	number uint64 // the position of the reference within the scanned values
	typ    reflect.Type
	start  uint64
	end    uint64 // of the contents
	limit  uint64 // of a slice's capacity; otherwise equal to end
}

func (r region) size() uint64 { return r.limit - r.start }

func (r region) overlaps(other region) bool {
	return max(r.start, other.start) < min(r.limit, other.limit)
}

// scanner finds the regions that values refer to. The zero scanner is ready to use.
type scanner struct {
	prints sim.Fingerprinter
	fields map[reflect.Type][]int // see referringFields

	// These describe the scan in progress.
	regions    []region
	references uint64 // including those to no memory
}

// regionsOf returns the regions that some values lead to. Equal values that share memory in the same way number their regions
// alike.
func (s *scanner) regionsOf(values ...any) []region {
	s.regions = s.regions[:0]
	s.references = 0
	for _, v := range values {
		s.scan(reflect.ValueOf(v))
	}
	return slices.Clone(s.regions)
}

// canRefer reports whether a value's type allows it to lead to a region.
func (s *scanner) canRefer(v any) bool { return v != nil && s.refers(reflect.TypeOf(v)) }

func (s *scanner) refers(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer:
		// An Env leads to the whole world, and the type cache of a protobuf message to every descriptor.
		return t != reflect.TypeFor[*sim.Env]() && t.Elem().PkgPath() != typenames.ProtobufInternals
	case reflect.Slice, reflect.Map, reflect.Interface:
		return true
	case reflect.Array:
		return s.refers(t.Elem())
	case reflect.Struct:
		return len(s.referringFields(t)) > 0
	}
	return false
}

// referringFields returns the indexes of the fields of a struct that are a part of the state, and can lead to a region.
func (s *scanner) referringFields(t reflect.Type) []int {
	indexes, ok := s.fields[t]
	if ok {
		return indexes
	}
	isIgnored := t.NumField() > 0 && t.Field(0).Type == reflect.TypeFor[sim.InspectOnly]()
	for i := range t.NumField() {
		if field := t.Field(i); !isIgnored && field.Tag.Get("explore") != "-" && s.refers(field.Type) {
			indexes = append(indexes, i)
		}
	}
	if s.fields == nil {
		s.fields = map[reflect.Type][]int{}
	}
	s.fields[t] = indexes
	return indexes
}

func (s *scanner) scan(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		s.scan(v.Elem())
	case reflect.Struct:
		s.scanFields(v)
	case reflect.Array:
		s.scanElements(v)
	case reflect.Pointer:
		size := uint64(v.Type().Elem().Size())
		if s.refers(v.Type()) && s.add(v, size, size) {
			s.scan(v.Elem())
		}
	case reflect.Slice:
		size := uint64(v.Type().Elem().Size())
		if s.add(v, size*uint64(v.Len()), size*uint64(v.Cap())) {
			s.scanElements(v)
		}
	case reflect.Map:
		if s.add(v, 1, 1) { // a map is shared as a whole or not at all
			s.scanEntries(v)
		}
	}
}

// add records the region of a reference, given its sizes in bytes. It reports whether the contents have yet to be scanned.
func (s *scanner) add(v reflect.Value, length, capacity uint64) bool {
	s.references++
	if v.IsNil() || capacity == 0 {
		return false
	}
	start := uint64(v.Pointer()) //det:ok see region
	r := region{number: s.references, typ: v.Type(), start: start, end: start + length, limit: start + capacity}
	isKnown := slices.ContainsFunc(s.regions, func(other region) bool {
		return other.start == r.start && other.end == r.end && other.typ == r.typ
	})
	s.regions = append(s.regions, r)
	return !isKnown
}

func (s *scanner) scanFields(v reflect.Value) {
	indexes := s.referringFields(v.Type())
	if len(indexes) > 0 && !v.CanAddr() {
		addressable := reflect.New(v.Type()).Elem()
		addressable.Set(v)
		v = addressable
	}
	for _, i := range indexes {
		s.scan(settable(v.Field(i))) // scanEntries needs the keys of unexported maps too
	}
}

func (s *scanner) scanElements(v reflect.Value) {
	if !s.refers(v.Type().Elem()) {
		return
	}
	for i := range v.Len() {
		s.scan(v.Index(i))
	}
}

// scanEntries scans a map in the order of its keys' hashes.
func (s *scanner) scanEntries(v reflect.Value) {
	if !s.refers(v.Type().Key()) && !s.refers(v.Type().Elem()) {
		return
	}
	type mapEntry struct {
		order      uint64
		key, value reflect.Value
	}
	var entries []mapEntry
	for it := v.MapRange(); it.Next(); { //det:ok the entries are sorted below, and ties are skipped
		entries = append(entries, mapEntry{s.prints.Of(it.Key().Interface()), it.Key(), it.Value()})
	}
	sort.SliceStable(entries, func(i, j int) bool { return entries[i].order < entries[j].order })
	for i, e := range entries {
		// Keys that point to equal values have no repeatable order, so the sample of random runs has to cover them.
		isTied := i > 0 && entries[i-1].order == e.order || i+1 < len(entries) && entries[i+1].order == e.order
		if !isTied {
			s.scan(e.key)
			s.scan(e.value)
		}
	}
}
