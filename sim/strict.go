package sim

import (
	"reflect"
	"time"
)

// strictState is the working memory of strict mode. A fork starts with its own, and takes over only the budget for audits.
type strictState struct {
	hasher  hasher
	scanner *memoryScanner // nil until it is needed
	envs    []Env          // allocated, and not yet given to a handler

	delivered deliveredMemory
	crashed   map[NodeID]Process // the process that each node had at its last crash; see holder
}

// loadLocalZone makes package time fill in time.Local, which it otherwise does when a local time is first printed. A time.Time
// points to that zone, so a message with a time would then seem to have changed.
func loadLocalZone() { _ = time.Local.String() }

// envBatch is how many Envs strict mode allocates at once.
const envBatch = 64

// newEnv returns an Env that no handler has seen. An Env is never reused, so one that a process keeps stays invalid.
func (s *strictState) newEnv() *Env {
	if len(s.envs) == 0 {
		s.envs = make([]Env, envBatch)
	}
	env := &s.envs[0]
	s.envs = s.envs[1:]
	return env
}

// A checksum records the contents of a message or a persisted value, so that strict mode can detect a change. The zero checksum
// is used outside strict mode, and never shows a change.
//
// Go cannot modify a value that is in an interface, only what its pointers, slices and maps refer to. So only those parts
// are hashed again, and most messages have none.
type checksum struct {
	hash  uint64       // the fingerprint of the whole value
	parts *mutablePart // a list, which is never modified, so that copies of the checksum can share it
}

// mutablePart is a pointer, slice or map in a checksummed value that is not reached through another one.
type mutablePart struct {
	reference reflect.Value
	nesting   int    // hasher.nesting at the reference
	before    uint64 // the hash before the part was added
	after     uint64
	next      *mutablePart
}

// checksum returns the checksum of v in strict mode, and otherwise the zero checksum.
func (w *World) checksum(v any) checksum {
	if !w.cfg.Strict {
		return checksum{}
	}
	return w.strict.checksum(v)
}

// checksum returns the fingerprint of v, with the list of its mutable parts, which the hasher collects on the way.
func (s *strictState) checksum(v any) checksum {
	f := s.cachingHasher()
	f.listsMutableParts = true
	hash := f.fingerprint(v)
	sum := checksum{hash: hash, parts: f.mutableParts}
	f.listsMutableParts = false
	f.mutableParts = nil
	return sum
}

// isModified reports whether a value has changed since it was checksummed. It hashes each mutable part again, from the same
// starting hash, and compares the results.
func (w *World) isModified(s checksum) bool {
	for p := s.parts; p != nil; p = p.next {
		f := w.strict.cachingHasher()
		f.reset()
		f.nesting = p.nesting
		if f.foldReference(p.before, p.reference) != p.after {
			return true
		}
	}
	return false
}

// cachingHasher returns the hasher, and gives it a cache on first use.
func (s *strictState) cachingHasher() *hasher {
	if s.hasher.cache == nil {
		s.hasher.cache = &hashCache{}
	}
	return &s.hasher
}
