package planted

import "sync"

// CachedStore is a database with a read-through cache.
type CachedStore struct {
	database sync.Map
	cache    sync.Map
}

// Read returns the value of a key, or "" if there is none.
func (s *CachedStore) Read(key string) string {
	if value, ok := s.cache.Load(key); ok {
		return value.(string)
	}
	value, ok := s.database.Load(key)
	if !ok {
		return ""
	}
	// Bug: stale cache fill. If Write updates the key and invalidates it while this goroutine is here, the old
	// value enters the cache and stays there.
	s.cache.Store(key, value)
	return value.(string)
}

// Write sets the value of a key.
func (s *CachedStore) Write(key, value string) {
	s.database.Store(key, value)
	s.cache.Delete(key)
}
