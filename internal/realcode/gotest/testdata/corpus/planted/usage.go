package planted

import "sync"

// Usage records the bytes that each tenant has sent.
type Usage struct {
	mu      sync.RWMutex
	pending map[string]int
	billed  int
}

// NewUsage returns an empty record.
func NewUsage() *Usage {
	return &Usage{pending: make(map[string]int)}
}

// Record adds to a tenant's pending bytes.
func (u *Usage) Record(tenant string, bytes int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.pending[tenant] += bytes
}

// Billed returns the bytes billed to all tenants.
func (u *Usage) Billed() int {
	u.mu.RLock()
	defer u.mu.RUnlock()
	return u.billed
}

// Bill moves a tenant's pending bytes to the billed total.
func (u *Usage) Bill(tenant string) {
	before := u.Billed()
	// Bug: lost update. The total is read in one critical section and written in another. If a second tenant is
	// billed while the first is here, the first overwrites the second's bytes.
	u.mu.Lock()
	defer u.mu.Unlock()
	u.billed = before + u.pending[tenant]
	delete(u.pending, tenant)
}
