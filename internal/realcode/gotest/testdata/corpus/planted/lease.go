package planted

import (
	"sync"
	"time"
)

// Lease is a lock that expires unless it is granted again.
type Lease struct {
	mu     sync.Mutex
	holder string
	timer  *time.Timer
}

// Grant gives the lease to a holder for the given time, and replaces any earlier grant.
func (l *Lease) Grant(holder string, ttl time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holder = holder
	if l.timer == nil {
		l.timer = time.AfterFunc(ttl, l.expire)
		return
	}
	l.timer.Reset(ttl)
}

// Holder returns the current holder, or "" if the lease has expired.
func (l *Lease) Holder() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.holder
}

func (l *Lease) expire() {
	// Bug: timer reset race. Reset does not cancel a callback that has already started. If the timer fires before
	// the second Grant, and that Grant runs while the callback is here, the callback revokes the new grant.
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holder = ""
}
