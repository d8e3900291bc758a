package correct

import "sync"

// SingleFlight lets concurrent callers share one load of a key.
type SingleFlight struct {
	mu       sync.Mutex
	inFlight map[string]*flight
}

type flight struct {
	done  chan struct{}
	value string // valid once done is closed
}

// Do returns the result of load, and reports whether it came from another caller's load.
func (s *SingleFlight) Do(key string, load func() string) (value string, shared bool) {
	s.mu.Lock()
	if f, ok := s.inFlight[key]; ok {
		s.mu.Unlock()
		<-f.done
		return f.value, true
	}
	if s.inFlight == nil {
		s.inFlight = make(map[string]*flight)
	}
	f := &flight{done: make(chan struct{})}
	s.inFlight[key] = f
	s.mu.Unlock()

	f.value = load()

	s.mu.Lock()
	delete(s.inFlight, key)
	s.mu.Unlock()
	close(f.done)
	return f.value, false
}
