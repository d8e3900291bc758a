package sim

import (
	"math"
	"reflect"
)

// Fingerprint returns a deep hash of a value's type and contents. It ignores addresses, and equal contents give the same
// hash on every platform. Except by a chance of about 2^-64, two values have the same hash exactly if
// [reflect.DeepEqual] reports them equal, with these differences:
//
//   - Floating-point numbers are compared by their bits, so a NaN equals itself, and 0 differs from -0.
//   - Functions, channels and unsafe pointers are hashed only as nil or non-nil.
//   - A pointer that is a map key is hashed by the value that it points to.
//   - A cycle differs from a longer cycle that repeats the same contents.
//   - A type is identified by its printed name, such as "raft.Entry". Behind a pointer or in a map, its import path and
//     its fields count too, so pass &v to distinguish types that have the same name. Types that agree in all of these
//     count as one.
//
// A part that is shared hashes like separate copies. A part that leads to a cycle is visited once for each path to it,
// which is slow for a dense cyclic graph. Only the stack limits the depth. A typical message takes about a
// microsecond.
func Fingerprint(v any) uint64 {
	var f hasher
	return f.fingerprint(v)
}

// hasher encodes a value as a sequence of words, and hashes them. Its methods take the hash of the words so far, and
// return the new hash.
//
// Every value starts with its kind. Two values of one type never have the same sequence, because the words that follow
// the kind also tell where the value ends. Seeds, golden digests and the digests in repros depend on the words of plain
// data: numbers, strings, bools, structs and slices of those, and small values in interfaces. These words must not
// change. That is why false and a nil interface have no word after their kind, and the next value marks their end.
type hasher struct {
	precedingFalses uint64 // how many false values directly precede the next value
	afterNil        bool   // a nil interface directly precedes the next value

	nesting int        // how many slices and interfaces enclose the value; above maxInline in a separate part
	mutable bool       // a pointer, map or slice was followed, so the value could change later
	cache   *hashCache // nil unless the hasher hashes many values
	parts   parts      // finds cycles and shared parts
	node    *nodeHash  // nil unless the value is the state of a node

	items uint64 // the elements and entries hashed so far; see hashWatcher

	listsMutableParts bool         // collect the mutable parts in mutableParts
	mutableParts      *mutablePart // see checksum

	isShallow  bool            // hash a reference by its address, and add it to unfollowed
	unfollowed []reflect.Value // see memoryScanner
}

// Marks are words that cannot be mistaken for a kind, a length or the start of a type's name.
const (
	markNil uint64 = 0xff<<56 + iota
	markCycle
	markTimer
	markDisk
	markWrite
	markSend
)

// fold adds the word x to the hash h. It is a bijection in each argument, so sequences that differ in one word never
// collide. The hash 0 absorbs the word 2^64-1, with which no sequence starts.
func fold(h, x uint64) uint64 { return mix(h*golden + x + 1) }

// foldBool adds b to the hash h, as the word 0 or 1.
func foldBool(h uint64, b bool) uint64 {
	if b {
		return fold(h, 1)
	}
	return fold(h, 0)
}

// foldText adds a string to the hash h: its length, and then its bytes, eight to a word.
func foldText(h uint64, s string) uint64 {
	h = fold(h, uint64(len(s)))
	for ; len(s) >= 8; s = s[8:] {
		low := uint64(s[0]) | uint64(s[1])<<8 | uint64(s[2])<<16 | uint64(s[3])<<24
		high := uint64(s[4]) | uint64(s[5])<<8 | uint64(s[6])<<16 | uint64(s[7])<<24
		h = fold(h, low|high<<32)
	}
	var last uint64
	for i := range len(s) {
		last = last<<8 | uint64(s[i])
	}
	return fold(h, last)
}

// fingerprint returns the fingerprint of v: the hash of the name of its type, and then of its contents. A hasher can be
// used again, which saves allocations.
func (f *hasher) fingerprint(v any) uint64 {
	f.reset()
	if v == nil {
		return mix(fold(0, uint64(reflect.Invalid)))
	}
	h := f.cache.name(reflect.TypeOf(v))
	return mix(f.foldTyped(h, reflect.ValueOf(v)))
}

// reset prepares the hasher for another value. It keeps the cache.
func (f *hasher) reset() {
	f.forgetPreceding()
	f.nesting = 0
	f.mutable = false
	f.parts.reset()
}

// forgetPreceding forgets the false values and the nil interface that precede the next value. It is called at the start or end of
// a sequence of words that is hashed separately.
func (f *hasher) forgetPreceding() {
	f.precedingFalses = 0
	f.afterNil = false
}

// foldTyped adds v to the hash h, which already has the name of v's type. For a pointer, a map, or a value in a
// separately hashed part, it also adds the type's declaration, which tells apart types of one name. Plain data goes
// without, because saved digests depend on its hash.
func (f *hasher) foldTyped(h uint64, v reflect.Value) uint64 {
	if f.nesting > maxInline || v.Kind() == reflect.Pointer || v.Kind() == reflect.Map {
		h = fold(h, f.cache.declaration(v.Type()))
	}
	return f.foldValue(h, v)
}

// foldDeclaration hashes what distinguishes types with the same printed name: the import path and, for types that are
// declared in different functions, the fields. Reflection shows no other difference that is the same in every build.
func foldDeclaration(h uint64, t reflect.Type) uint64 {
	// An unnamed type such as []T has no declaration, so hash those of the types that it is made of.
	if t.Name() == "" {
		switch t.Kind() {
		case reflect.Map:
			return foldDeclaration(foldDeclaration(h, t.Key()), t.Elem())
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
			return foldDeclaration(h, t.Elem())
		}
	}
	h = foldText(h, t.PkgPath())
	if t.Kind() != reflect.Struct {
		return h
	}
	h = fold(h, uint64(t.NumField()))
	for i := range t.NumField() {
		field := t.Field(i)
		h = foldText(h, field.Name)
		h = foldText(h, field.Type.String())
	}
	return h
}

// foldKind hashes the first word of a value: its kind, or a mark. A nil interface and a false value add no word after
// their kind, so foldKind also tracks them to keep the encoding unambiguous. It marks the end of a preceding nil
// interface, and any value but a bool ends a run of false values.
func (f *hasher) foldKind(h, first uint64) uint64 {
	// Without the mark, this value could be read as the name of the type in the preceding interface. Another
	// interface needs no mark, because the word after its kind is never the start of a name.
	if f.afterNil && first != uint64(reflect.Interface) {
		h = fold(h, markNil)
	}
	f.afterNil = false
	if first != uint64(reflect.Bool) {
		f.precedingFalses = 0
	}
	return fold(h, first)
}

// foldValue adds v to the hash h: its kind, and then its contents.
func (f *hasher) foldValue(h uint64, v reflect.Value) uint64 {
	if f.node != nil { // the value is part of a node's state, where timers and some other types need care
		if h, ok := f.node.foldSpecial(f, h, v); ok {
			return h
		}
	}
	h = f.foldKind(h, uint64(v.Kind()))
	switch v.Kind() {
	case reflect.Bool:
		return f.foldBoolValue(h, v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return fold(h, uint64(v.Int()))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return fold(h, v.Uint())
	case reflect.Float32, reflect.Float64:
		return fold(h, math.Float64bits(v.Float()))
	case reflect.Complex64, reflect.Complex128:
		h = fold(h, math.Float64bits(real(v.Complex())))
		return fold(h, math.Float64bits(imag(v.Complex())))
	case reflect.String:
		return foldText(h, v.String())
	case reflect.Struct:
		for i := range v.NumField() {
			h = f.foldValue(h, v.Field(i))
		}
		return h
	case reflect.Array:
		return f.foldElements(h, v)
	case reflect.Interface:
		return f.foldInterface(h, v)
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return f.foldReference(h, v)
	default: // a function, a channel or an unsafe pointer
		return foldBool(h, !v.IsNil())
	}
}

// foldBoolValue adds a bool to the hash h, after its kind. False adds no word (see hasher). The kind Bool and the value
// true are both the word 1, so the sequences false, true and true, false would be the same. A true value therefore also
// encodes how many false values directly precede it.
func (f *hasher) foldBoolValue(h uint64, b bool) uint64 {
	if !b {
		f.precedingFalses++
		return h
	}
	h = fold(h, f.precedingFalses<<32|1)
	f.precedingFalses = 0
	return h
}

// foldElements adds the length and the elements of an array or slice to the hash h.
func (f *hasher) foldElements(h uint64, v reflect.Value) uint64 {
	f.items += uint64(v.Len()) // a statistic of the cost of hashing
	h = fold(h, uint64(v.Len()))
	for i := range v.Len() {
		h = f.foldValue(h, v.Index(i))
	}
	return h
}

// foldEntries adds a map to the hash h as the sum of its entries' hashes, so that the order of iteration does not matter.
func (f *hasher) foldEntries(h uint64, v reflect.Value) uint64 {
	f.items += uint64(v.Len()) // a statistic of the cost of hashing
	var sum uint64
	for it := v.MapRange(); it.Next(); { //det:ok a sum does not depend on the order
		f.forgetPreceding() // an entry's hash must not depend on the entry before it
		entry := f.foldValue(0, it.Key())
		entry = f.foldValue(entry, it.Value())
		sum += mix(entry)
	}
	h = fold(h, uint64(v.Len()))
	return fold(h, sum)
}

// Fingerprinter computes the [Fingerprint] of many values faster, since it remembers their types. The zero Fingerprinter
// is ready to use.
type Fingerprinter struct{ strict strictState }

// Of returns Fingerprint(&v), which tells apart types that have the same name.
func (f *Fingerprinter) Of(v any) uint64 { return f.strict.cachingHasher().fingerprint(&v) }
