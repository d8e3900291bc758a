package planted

import "sync/atomic"

// FreeList is a lock-free stack of free buffer slots.
type FreeList struct {
	head atomic.Int32 // len(next) if no slot is free
	next []atomic.Int32
}

// NewFreeList returns a list of the slots 0 to n-1.
func NewFreeList(n int) *FreeList {
	f := &FreeList{next: make([]atomic.Int32, n)}
	for slot := range f.next {
		f.next[slot].Store(int32(slot + 1))
	}
	return f
}

// Get takes a slot. It panics if no slot is free.
func (f *FreeList) Get() int32 {
	for {
		head := f.head.Load()
		next := f.next[head].Load()
		// Bug: ABA. While this goroutine is here, another takes head and next, and puts head back. If the swap
		// comes before any further Get, it succeeds and makes next the head, although next is in use.
		if f.head.CompareAndSwap(head, next) {
			return head
		}
	}
}

// Put returns a slot.
func (f *FreeList) Put(slot int32) {
	for {
		head := f.head.Load()
		f.next[slot].Store(head)
		if f.head.CompareAndSwap(head, slot) {
			return
		}
	}
}
