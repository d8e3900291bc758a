package planted

import (
	"net"
	"sync"
)

// Settings is a configuration that can change while it is in use.
type Settings struct {
	mu     sync.RWMutex
	values map[string]string
}

// NewSettings returns settings with the given host and port.
func NewSettings(host, port string) *Settings {
	return &Settings{values: map[string]string{"host": host, "port": port}}
}

// Get returns one value.
func (s *Settings) Get(key string) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.values[key]
}

// Set changes one value.
func (s *Settings) Set(key, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[key] = value
}

// Address returns the host and the port from one version of the settings.
func (s *Settings) Address() string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	// Bug: recursive RLock. If Set calls Lock while this goroutine is here, Set waits for the outer read lock, and
	// the RLock in Get waits for Set.
	return net.JoinHostPort(s.Get("host"), s.Get("port"))
}
