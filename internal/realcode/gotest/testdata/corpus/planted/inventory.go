package planted

import "sync"

// Inventory counts the items in stock.
type Inventory struct {
	mu    sync.Mutex
	stock map[string]int
}

// Restock adds n items.
func (inv *Inventory) Restock(item string, n int) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	if inv.stock == nil {
		inv.stock = make(map[string]int)
	}
	inv.stock[item] += n
}

// Available returns the number of items in stock.
func (inv *Inventory) Available(item string) int {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	return inv.stock[item]
}

// Reserve takes one item, and reports whether there was one.
func (inv *Inventory) Reserve(item string) bool {
	if inv.Available(item) == 0 {
		return false
	}
	// Bug: check-then-act. The lock is released between the check and the decrement. If a second buyer checks
	// while the first is here, both get the last item.
	inv.mu.Lock()
	defer inv.mu.Unlock()
	inv.stock[item]--
	return true
}
