package sim

import "reflect"

// strictness is the working memory of strict mode. It holds no state of the run, and a fork starts with its own.
type strictness struct {
	printer printer
	envs    []Env // allocated, and not yet given to a handler
}

// envBatch is how many Envs strict mode allocates at once.
const envBatch = 64

// newEnv returns an Env that no handler has seen. An Env is never reused, so one that a process keeps stays invalid.
func (s *strictness) newEnv() *Env {
	if len(s.envs) == 0 {
		s.envs = make([]Env, envBatch)
	}
	env := &s.envs[0]
	s.envs = s.envs[1:]
	return env
}

// A seal records the contents of a message or a persisted value, so that strict mode can detect a change. The zero seal
// is used outside strict mode, and is never broken.
//
// Go cannot modify a value that is in an interface, only what its pointers, slices and maps refer to. So only those parts
// are hashed again, and most messages have none.
type seal struct {
	print uint64       // the fingerprint of the whole value
	parts *mutablePart // a list, which is never modified, so that copies of the seal can share it
}

// mutablePart is a pointer, slice or map in a sealed value that is not reached through another one.
type mutablePart struct {
	reference reflect.Value
	nesting   int    // printer.nesting at the reference
	before    uint64 // the hash before the part was added
	after     uint64
	next      *mutablePart
}

// seal returns the seal of v.
func (w *World) seal(v any) seal {
	if !w.cfg.Strict {
		return seal{}
	}
	return w.strict.seal(v)
}

func (s *strictness) seal(v any) seal {
	f := s.cachingPrinter()
	f.sealing = true
	print := f.print(v)
	sealed := seal{print: print, parts: f.sealed}
	f.sealing = false
	f.sealed = nil
	return sealed
}

// broken reports whether the value has been modified since it was sealed.
func (w *World) broken(s seal) bool {
	for p := s.parts; p != nil; p = p.next {
		f := w.strict.cachingPrinter()
		f.reset()
		f.nesting = p.nesting
		if f.reference(p.before, p.reference) != p.after {
			return true
		}
	}
	return false
}

func (s *strictness) cachingPrinter() *printer {
	if s.printer.cache == nil {
		s.printer.cache = &printCache{}
	}
	return &s.printer
}
