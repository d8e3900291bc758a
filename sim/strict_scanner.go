package sim

import "reflect"

// A memoryScanner visits the pointers, slices and maps of a value one at a time, and hashes what each refers to. Such a hash has
// the addresses of further references instead of their contents, so it changes only with the memory itself.
type memoryScanner struct {
	hasher hasher                // is shallow, and collects the references that are yet to be visited
	work   uint64                // done so far; see count
	seen   map[address]bool      // in the current message
	opaque map[reflect.Type]bool // see isOpaque
	leads  map[reflect.Type]bool // see leadsOn
}

// memoryScanner returns the scanner, and creates it on first use.
func (s *strictState) memoryScanner() *memoryScanner {
	if s.scanner == nil {
		s.scanner = &memoryScanner{
			hasher: hasher{isShallow: true, cache: s.cachingHasher().cache},
			seen:   map[address]bool{},
			opaque: map[reflect.Type]bool{},
			leads:  map[reflect.Type]bool{},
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

// referencesOf starts the scan of a value, and returns its outermost references. They are valid until the scanner's next use.
func (s *memoryScanner) referencesOf(v any) []reflect.Value {
	s.hasher.unfollowed = s.hasher.unfollowed[:0]
	s.work++
	s.hasher.fingerprint(v)
	return s.hasher.unfollowed
}

// referencesBehind is like referencesOf for the memory that a reference refers to.
func (s *memoryScanner) referencesBehind(reference reflect.Value) []reflect.Value {
	s.hasher.unfollowed = s.hasher.unfollowed[:0]
	s.count(reference)
	s.hasher.reset()
	s.hasher.foldContents(0, reference)
	return s.hasher.unfollowed
}

// next returns a reference that the scan has found, unless none is left.
func (s *memoryScanner) next() (reference reflect.Value, ok bool) {
	for len(s.hasher.unfollowed) > 0 {
		last := len(s.hasher.unfollowed) - 1
		reference = s.hasher.unfollowed[last]
		s.hasher.unfollowed = s.hasher.unfollowed[:last]
		if !s.isOpaque(reference) {
			return reference, true
		}
	}
	return reflect.Value{}, false
}

// scanMessage calls visit once for each reference of a message, at any depth, with the hashes of its elements.
func (s *memoryScanner) scanMessage(m Message, visit func(reference reflect.Value, hashes []uint64)) {
	s.referencesOf(m)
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

// hashElements returns the hash of each element that a reference refers to. It adds their references to the scan.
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
	switch {
	case reference.Kind() == reflect.Slice:
		return s.hasher.foldValue(0, reference.Index(i))
	case pointsToStruct(reference):
		return s.hasher.foldValue(0, reference.Elem().Field(i))
	}
	return s.hasher.foldContents(0, reference)
}

// hashSpare returns the hash of the element that an append to a slice would write. The slice must have spare capacity. The
// element is not part of a message, so its references do not join the scan.
func (s *memoryScanner) hashSpare(slice reflect.Value) uint64 {
	found := len(s.hasher.unfollowed)
	hash := s.hashElement(slice.Slice(slice.Len(), slice.Len()+1), 0)
	s.hasher.unfollowed = s.hasher.unfollowed[:found]
	return hash
}

// hasGrown reports whether the spare element that a piece watches has changed since the delivery.
func (s *memoryScanner) hasGrown(p *piece) bool {
	return p.watchesSpare && s.hashSpare(p.reference) != p.spareHash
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

// leadsOn reports whether the memory behind a type of reference can contain further references.
func (s *memoryScanner) leadsOn(t reflect.Type) bool {
	leads, isKnown := s.leads[t]
	if !isKnown {
		leads = hasReferences(t.Elem()) || t.Kind() == reflect.Map && hasReferences(t.Key())
		s.leads[t] = leads
	}
	return leads
}

// hasReferences reports whether a value of a type can contain a pointer, a slice or a map.
func hasReferences(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		return true
	case reflect.Array:
		return hasReferences(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if hasReferences(t.Field(i).Type) {
				return true
			}
		}
	}
	return false
}

// isOpaque reports whether a scan leaves out what a reference refers to. An empty value has no memory of its own, and the World
// leads to all nodes. A value with a lock may be in use by another goroutine, such as that of a parallel run.
func (s *memoryScanner) isOpaque(reference reflect.Value) bool {
	if reference.Kind() == reflect.Map {
		return false
	}
	t := reference.Type().Elem()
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
