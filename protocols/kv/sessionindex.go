package kv

import (
	"container/heap"

	"lightcone/sim"
)

// maxUnindexed is the size up to which a registration scans the session table, which is faster than keeping an index.
const maxUnindexed = 64

// sessionIndex lets a registration avoid scanning a large session table. During an outage, clients register a session for
// almost every operation, so the scans would take quadratic time.
//
// The index is derived from the table. It is not part of the state: snapshots leave it out, and the next registration
// rebuilds it.
type sessionIndex struct {
	numbers map[registration]uint64 // the session that each registration opened
	uses    useHeap                 // one use of each session, not always its last; empty if sessions never expire
}

// registration identifies the request that opened a session.
type registration struct {
	client  sim.NodeID
	request uint64
}

// updateIndex builds the index once the table needs one.
func (s *Store) updateIndex() {
	isSmall := len(s.sessions) <= maxUnindexed && len(s.blocks) == 0 // scans leave out the blocks
	// Adopted sessions have no registration to be indexed by. Only a planted bug adopts any.
	if s.index != nil || isSmall || s.forgot {
		return
	}
	s.index = &sessionIndex{numbers: make(map[registration]uint64, s.Sessions())}
	for k := range s.allSessions() {
		s.addToIndex(k)
	}
}

func (s *Store) addToIndex(k *session) {
	s.index.numbers[registration{k.client, k.request}] = k.number
	if s.expiry > 0 {
		heap.Push(&s.index.uses, sessionUse{k.number, k.used})
	}
}

// sweepByIndex deletes expired sessions. It visits only those whose use in the index is old enough.
func (s *Store) sweepByIndex() {
	uses := &s.index.uses
	for len(*uses) > 0 && s.now.Sub((*uses)[0].at) > s.expiry {
		k := s.session((*uses)[0].number)
		if !s.expired(k) { // operations leave the index alone, so that they cost no more in a large table
			(*uses)[0].at = k.used
			heap.Fix(uses, 0)
			continue
		}
		heap.Pop(uses)
		delete(s.index.numbers, registration{k.client, k.request})
		s.sum -= k.print
		s.deleteSession(k.number)
	}
}

// sessionUse is a time at which a session was used.
type sessionUse struct {
	number uint64
	at     sim.Local
}

// useHeap implements heap.Interface. The earliest use comes first, and the older session among equals.
type useHeap []sessionUse

func (h useHeap) Len() int      { return len(h) }
func (h useHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *useHeap) Push(x any)   { *h = append(*h, x.(sessionUse)) }

func (h useHeap) Less(i, j int) bool {
	if h[i].at != h[j].at {
		return h[i].at < h[j].at
	}
	return h[i].number < h[j].number
}

func (h *useHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
