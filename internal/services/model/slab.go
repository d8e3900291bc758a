package services

import (
	"iter"
	"slices"
)

// slab is a pool of values whose slots are reused. Values refer to each other by refs instead of pointers, so a copy of
// a slab is self-contained.
type slab[T any] struct {
	items  []*item[T]
	spare  []uint32
	serial uint32 // the last serial issued
}

type item[T any] struct {
	ref     // the serial is 0 while the slot is free
	tag any // tag for the item's timers, boxed once
	is  T
}

// ref identifies a value in a slab until the value is removed. The zero ref identifies nothing.
type ref struct{ slot, serial uint32 }

// add allocates a zero value whose timers have the given kind.
func (s *slab[T]) add(kind alarmKind) *item[T] {
	if len(s.spare) == 0 {
		slot := uint32(len(s.items))
		s.items, s.spare = append(s.items, &item[T]{ref: ref{slot: slot}, tag: alarm{kind, slot}}), append(s.spare, slot)
	}
	it := s.items[s.spare[len(s.spare)-1]]
	s.spare = s.spare[:len(s.spare)-1]
	it.is = *new(T)
	s.rename(it)
	return it
}

// rename invalidates all existing refs to a value.
func (s *slab[T]) rename(it *item[T]) {
	s.serial = max(s.serial+1, 1)
	it.serial = s.serial
}

// remove frees a value's slot. The value can still be read until the next add.
func (s *slab[T]) remove(it *item[T]) {
	it.serial = 0
	s.spare = append(s.spare, it.slot)
}

// find returns the value for r, or nil if it has been removed.
func (s *slab[T]) find(r ref) *item[T] {
	if r.serial == 0 || int(r.slot) >= len(s.items) || s.items[r.slot].serial != r.serial {
		return nil
	}
	return s.items[r.slot]
}

func (s *slab[T]) all() iter.Seq[*item[T]] {
	return func(yield func(*item[T]) bool) {
		for _, it := range s.items {
			if it.serial != 0 && !yield(it) {
				return
			}
		}
	}
}

func (s slab[T]) clone() slab[T] {
	s.items, s.spare = slices.Clone(s.items), slices.Clone(s.spare)
	for i := range s.items {
		own(&s.items[i])
	}
	return s
}

// ring is a queue that grows at the back and shrinks at either end.
type ring[T any] struct {
	room    []T // the length is a power of two
	head, n int
}

func (r *ring[T]) at(i int) *T { return &r.room[(r.head+i)&(len(r.room)-1)] }

func (r *ring[T]) push(x T) {
	if r.n == len(r.room) {
		r.room, r.head = slices.Concat(r.room[r.head:], r.room[:r.head], make([]T, max(r.n, 4))), 0
	}
	*r.at(r.n) = x
	r.n++
}

func (r *ring[T]) first() T {
	x := *r.at(0)
	r.head, r.n = (r.head+1)&(len(r.room)-1), r.n-1
	return x
}

func (r *ring[T]) last() T {
	r.n--
	return *r.at(r.n)
}
