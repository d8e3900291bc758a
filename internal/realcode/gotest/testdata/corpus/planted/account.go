package planted

import "sync"

// Account is a bank account. Its balance may be negative.
type Account struct {
	mu      sync.Mutex
	balance int
}

// Balance returns the current balance.
func (a *Account) Balance() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.balance
}

// Transfer moves money between two different accounts in one atomic step.
func Transfer(from, to *Account, amount int) {
	from.mu.Lock()
	defer from.mu.Unlock()
	// Bug: lock-order deadlock. The locks are taken in argument order. If a transfer in the opposite direction
	// starts while this one is here, each waits for the other's lock.
	to.mu.Lock()
	defer to.mu.Unlock()
	from.balance -= amount
	to.balance += amount
}
