package planted

import "sync"

// ConnPool lends a fixed set of connections.
type ConnPool struct {
	mu       sync.Mutex
	released sync.Cond
	idle     []string
}

// NewConnPool returns a pool in which all connections are idle.
func NewConnPool(conns ...string) *ConnPool {
	p := &ConnPool{idle: conns}
	p.released.L = &p.mu
	return p
}

// Acquire waits for an idle connection and takes it.
func (p *ConnPool) Acquire() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	// Bug: the condition is not checked again after Wait. If one client waits, Release signals it, and another
	// client takes the connection and still has it when the first wakes, the first indexes an empty slice.
	if len(p.idle) == 0 {
		p.released.Wait()
	}
	conn := p.idle[0]
	p.idle = p.idle[1:]
	return conn
}

// Release returns a connection to the pool.
func (p *ConnPool) Release(conn string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, conn)
	p.released.Signal()
}

// Idle returns the number of idle connections.
func (p *ConnPool) Idle() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.idle)
}
