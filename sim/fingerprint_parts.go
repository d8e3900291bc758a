package sim

import "reflect"

// A part of a value is what a pointer, slice, map or interface refers to. Parts can be shared, and can form cycles.
//
// Most parts are hashed separately, starting from 0, so that a shared part's hash can be reused. Otherwise a chain of n
// parts that each refer twice to the next would take 2^n steps. The outermost slices and interfaces are hashed inline
// instead, because the words of plain data must not change: see hasher.

// maxInline limits the inline levels, since each one can multiply the work for a value with shared parts.
const maxInline = 4 // levels of slices and interfaces

// foldInterface adds the contents of the interface v to the hash h, after its kind. A struct with several fields, or a
// deeply nested value, is hashed separately so that its hash can be reused.
func (f *hasher) foldInterface(h uint64, v reflect.Value) uint64 {
	if v.IsNil() {
		f.afterNil = true // nil adds no word here; foldKind marks its end
		return h
	}
	contents := v.Elem()
	if contents.Kind() == reflect.Struct && contents.NumField() > 1 {
		return fold(h, f.hashBoxedStruct(v, contents))
	}
	if f.nesting < maxInline {
		return f.foldInline(h, v)
	}
	return fold(h, f.hashSeparately(part{boxed: contents}, v))
}

// hashBoxedStruct returns the hash of the struct in the interface v. Such a struct is often a command in a log, which is
// sent, persisted and recalled many times, so its hash is cached if it cannot change.
func (f *hasher) hashBoxedStruct(v, contents reflect.Value) uint64 {
	if f.node != nil { // the hash of a Timer in the struct can change
		return f.hashSeparately(part{boxed: contents}, v)
	}
	if h, ok := f.cache.immutable(contents); ok {
		return h
	}
	wasMutable := f.mutable // set aside, to learn whether this struct has references
	f.mutable = false
	h := f.hashSeparately(part{boxed: contents}, v)
	// With a cached hash, strict mode would miss a change behind one of the struct's references
	// (TestStrictModeSeesChangesAfterCaching).
	if !f.mutable {
		f.cache.addImmutable(contents, h)
	}
	f.mutable = f.mutable || wasMutable
	return h
}

// foldReference adds what the pointer, slice or map v refers to, after its kind. Every cycle passes through one of these,
// so a reference that is already on the path is hashed as its depth. For a checksum, it also lists each outermost
// reference, since only what those refer to can change later.
func (f *hasher) foldReference(h uint64, v reflect.Value) uint64 {
	if v.IsNil() || isProtobufCache(v) {
		return fold(h, markNil)
	}
	at := address{typ: v.Type(), pointer: v.Pointer()}
	isSlice := v.Kind() == reflect.Slice
	if isSlice {
		at.length = v.Len()
		if at.length == 0 {
			return fold(h, 0)
		}
	}
	f.mutable = true
	if f.isShallow {
		f.unfollowed = append(f.unfollowed, v)
		return fold(fold(h, uint64(at.pointer)), uint64(at.length))
	}
	if depth, ok := f.parts.onPath(at); ok {
		f.parts.cycles++
		return fold(fold(h, markCycle), uint64(depth))
	}
	// The hashes before and after the reference let isModified check this part alone.
	before := h
	f.parts.enter(at)
	if isSlice && f.nesting < maxInline {
		h = f.foldInline(h, v)
	} else {
		h = fold(h, f.hashSeparately(part{address: at}, v))
	}
	f.parts.leave()
	if f.listsMutableParts && len(f.parts.path) == 0 {
		f.mutableParts = &mutablePart{reference: v, nesting: f.nesting, before: before, after: h, next: f.mutableParts}
	}
	return h
}

// isProtobufCache reports whether v is the hidden pointer that a protobuf message gets when it is first printed or encoded.
// That does not change the message, and the pointer leads to a global graph with too many cycles to hash.
func isProtobufCache(v reflect.Value) bool {
	if v.Kind() != reflect.Pointer || v.CanInterface() { // the hidden pointer is in an unexported field
		return false
	}
	t := v.Type().Elem()
	return t.PkgPath() == "google.golang.org/protobuf/internal/impl" && t.Name() == "MessageInfo"
}

// foldInline adds the contents of the interface or slice v directly to the hash h, one level of nesting deeper.
func (f *hasher) foldInline(h uint64, v reflect.Value) uint64 {
	f.nesting++
	h = f.foldContents(h, v)
	f.nesting--
	return h
}

// hashSeparately returns the hash of the part p, which v refers to. The hash does not depend on the words before the
// part, so it can be reused if the part is shared.
func (f *hasher) hashSeparately(p part, v reflect.Value) uint64 {
	if h, ok := f.parts.hashes[p]; ok {
		f.mutable = true // the part may hold a reference
		return h
	}
	nesting := f.nesting
	cycles := f.parts.cycles
	f.nesting = maxInline + 1 // nothing inside a separate part is hashed inline
	h := f.foldContents(0, v)
	f.nesting = nesting
	f.forgetPreceding()
	// The hash of a cycle depends on the path that led to it. If it were remembered, the fingerprint would depend on the
	// order of a map (TestFingerprintOfCycleIgnoresMapOrder).
	if f.parts.cycles == cycles {
		f.parts.remember(p, h)
	}
	return h
}

// foldContents adds to the hash h what the interface, pointer, slice or map v refers to.
func (f *hasher) foldContents(h uint64, v reflect.Value) uint64 {
	switch v.Kind() {
	case reflect.Interface:
		h = foldText(h, v.Elem().Type().String())
		return f.foldTyped(h, v.Elem())
	case reflect.Pointer:
		return f.foldValue(h, v.Elem())
	case reflect.Slice:
		return f.foldElements(h, v)
	default:
		return f.foldEntries(h, v)
	}
}

// address identifies what a pointer, slice or map refers to. The pointer alone does not: a struct starts at the same
// place as its first field, and a slice at the same place as its prefixes.
type address struct {
	typ     reflect.Type
	pointer uintptr
	length  int // of a slice
}

// part identifies a part. One of its fields is set.
type part struct {
	address address
	boxed   reflect.Value // the contents of an interface have no address, but identical Values refer to the same memory
}

// parts tracks the parts of one value. Small values are the common case, and need neither map.
type parts struct {
	path   []address       // the references that lead to the current value, outermost first
	depths map[address]int // the indexes in path from shortPath on
	cycles int             // how many references have led back into path

	finished int             // how many parts without cycles have been hashed separately
	hashes   map[part]uint64 // their hashes, except for the first fewParts
}

// Up to these sizes, searching the path and hashing a part again are cheaper than a map. Neither affects a hash.
const (
	shortPath = 16
	fewParts  = 256
)

// reset prepares for another value, and drops the hashes of the last value's parts. The path is already empty.
func (s *parts) reset() {
	if s.finished > fewParts {
		s.hashes = nil
	}
	s.finished = 0
}

// onPath reports whether the reference a encloses the current value, which means a cycle, and at which depth. It searches
// the first shortPath references directly, and looks up the deeper ones in a map.
func (s *parts) onPath(a address) (depth int, ok bool) {
	for i := range min(len(s.path), shortPath) {
		if s.path[i] == a {
			return i, true
		}
	}
	if len(s.path) > shortPath {
		depth, ok = s.depths[a]
	}
	return depth, ok
}

// enter adds a reference to the end of the path.
func (s *parts) enter(a address) {
	if len(s.path) >= shortPath {
		if s.depths == nil {
			s.depths = map[address]int{}
		}
		s.depths[a] = len(s.path)
	}
	s.path = append(s.path, a)
}

// leave removes the last reference from the path.
func (s *parts) leave() {
	last := len(s.path) - 1
	if last >= shortPath {
		delete(s.depths, s.path[last])
	}
	s.path = s.path[:last]
}

// remember stores the hash of a part for reuse, once the value has turned out to have more than fewParts parts. Below
// that, hashing a part again is cheaper than a map.
func (s *parts) remember(p part, h uint64) {
	s.finished++
	if s.finished <= fewParts {
		return
	}
	if s.hashes == nil {
		s.hashes = map[part]uint64{}
	}
	s.hashes[p] = h
}
