package sim

import "reflect"

// A memoryScanner visits the pointers, slices and maps of a value one at a time, and hashes what each refers to. Such a hash has
// the addresses of further references instead of their contents, so it changes only with the memory itself.
type memoryScanner struct {
	hasher hasher                // is shallow, and collects the references that are yet to be visited
	work   uint64                // done so far; see count
	seen   map[address]bool      // in the current message
	opaque map[reflect.Type]bool // see isOpaque
}

// memoryScanner returns the scanner, and creates it on first use.
func (s *strictState) memoryScanner() *memoryScanner {
	if s.scanner == nil {
		s.scanner = &memoryScanner{
			hasher: hasher{isShallow: true, cache: s.cachingHasher().cache},
			seen:   map[address]bool{},
			opaque: map[reflect.Type]bool{},
		}
	}
	return s.scanner
}

// count adds the work of reading what a reference refers to: one unit for the reference, and one for each small element. The
// hasher's own count would not do, since it depends on a cache, and so on the order of a map.
func (s *memoryScanner) count(reference reflect.Value) {
	const bytesPerUnit = 64
	elements := 1
	if reference.Kind() != reflect.Pointer {
		elements = reference.Len()
	}
	unitsEach := 1 + uint64(reference.Type().Elem().Size())/bytesPerUnit
	s.work += 1 + uint64(elements)*unitsEach
}

// begin starts the scan of a value, whose outermost references next then returns.
func (s *memoryScanner) begin(v any) {
	s.hasher.unfollowed = s.hasher.unfollowed[:0]
	s.work++
	s.hasher.fingerprint(v)
}

// next returns a reference that the scan has found, unless none is left.
func (s *memoryScanner) next() (reference reflect.Value, ok bool) {
	for len(s.hasher.unfollowed) > 0 {
		last := len(s.hasher.unfollowed) - 1
		reference = s.hasher.unfollowed[last]
		s.hasher.unfollowed = s.hasher.unfollowed[:last]
		if reference.Kind() == reflect.Map || !s.isOpaque(reference.Type().Elem()) {
			return reference, true
		}
	}
	return reflect.Value{}, false
}

// follow adds to the scan the references in the memory that a reference refers to.
func (s *memoryScanner) follow(reference reflect.Value) {
	kind := reference.Type().Elem().Kind()
	isScalar := kind <= reflect.Complex128 || kind == reflect.String
	if isScalar && reference.Kind() != reflect.Map { // the keys of a map may have references
		s.work++
		return
	}
	s.count(reference)
	s.hasher.reset()
	s.hasher.foldContents(0, reference)
}

// scanMessage calls visit once for each reference of a message, at any depth, with the hashes of its elements.
func (s *memoryScanner) scanMessage(m Message, visit func(reference reflect.Value, hashes []uint64)) {
	s.begin(m)
	for reference, ok := s.next(); ok; reference, ok = s.next() {
		if at := addressOf(reference); !s.seen[at] {
			s.seen[at] = true
			// Convert copies the reference. Otherwise it would change with the field or element that it was read from.
			visit(reference.Convert(reference.Type()), s.hashElements(reference))
		}
	}
	if len(s.seen) > fewParts { // clearing a large map would slow down every later message
		s.seen = map[address]bool{}
	}
	clear(s.seen)
}

// hashElements returns the hash of each element that a reference refers to. Like follow, it adds their references to the scan.
func (s *memoryScanner) hashElements(reference reflect.Value) []uint64 {
	s.count(reference)
	hashes := make([]uint64, elementsOf(reference))
	for i := range hashes {
		hashes[i] = s.hashElement(reference, i)
	}
	return hashes
}

func (s *memoryScanner) hashElement(reference reflect.Value, i int) uint64 {
	s.hasher.reset()
	if reference.Kind() == reflect.Slice {
		return s.hasher.foldValue(0, reference.Index(i))
	}
	return s.hasher.foldContents(0, reference)
}

// isIntact reports whether a piece still has its hashes. It ends any scan.
func (s *memoryScanner) isIntact(p *piece) bool {
	s.hasher.unfollowed = s.hasher.unfollowed[:0]
	s.count(p.reference)
	for i, hash := range p.hashes {
		if s.hashElement(p.reference, i) != hash {
			return false
		}
	}
	return true
}

// isOpaque reports whether a scan leaves out the values of a type. An empty value has no memory of its own, and the World leads to
// all nodes. A value with a lock may be in use by another goroutine, such as that of a parallel run.
func (s *memoryScanner) isOpaque(t reflect.Type) bool {
	opaque, isKnown := s.opaque[t]
	if !isKnown {
		opaque = t.Size() == 0 || t == reflect.TypeFor[World]() || hasLock(t)
		s.opaque[t] = opaque
	}
	return opaque
}

// hasLock reports whether a type is from package sync, or contains such a type without a reference in between.
func hasLock(t reflect.Type) bool {
	switch {
	case t.PkgPath() == "sync":
		return true
	case t.Kind() == reflect.Array:
		return hasLock(t.Elem())
	case t.Kind() == reflect.Struct:
		for i := range t.NumField() {
			if hasLock(t.Field(i).Type) {
				return true
			}
		}
	}
	return false
}
