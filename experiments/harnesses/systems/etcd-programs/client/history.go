package main

import (
	"fmt"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// history holds what the responses so far say about each key at each revision. etcd promises one total order, given by
// the revisions, so any two responses that disagree are a violation, whichever members they came from.
type history struct {
	mu      sync.Mutex
	changes map[position]claim[change]
	states  map[position]claim[state]
	written map[string]claim[position] // by value; no two requests write the same one
	newest  claim[int64]               // the highest revision in any response

	compaction int64 // the highest revision that any request has tried to compact
}

// position is a key at a revision.
type position struct {
	key      string
	revision int64
}

func (p position) String() string { return fmt.Sprintf("%s at revision %d", p.key, p.revision) }

// claim is a fact, with the response that gave it.
type claim[T comparable] struct {
	fact   T
	source string
}

// change is what a revision did to a key: unchanged, deleted or setTo a value.
type change string

const (
	unchanged change = "unchanged"
	deleted   change = "deleted"
)

func setTo(value []byte) change { return change("set to " + string(value)) }

// state is a key's value and metadata. It is zero if the key does not exist.
type state struct {
	value                             string
	created, modified, version, lease int64
}

func stateOf(kv *mvccpb.KeyValue) state {
	return state{string(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease}
}

func newHistory() *history {
	return &history{
		changes: map[position]claim[change]{},
		states:  map[position]claim[state]{},
		written: map[string]claim[position]{},
		newest:  claim[int64]{1, "a new cluster"},
	}
}

// agree records a fact, and reports a violation if an earlier response gave a different one.
func agree[K, T comparable](invariant string, known map[K]claim[T], subject K, fact T, source string) {
	earlier, found := known[subject]
	if !found {
		known[subject] = claim[T]{fact, source}
	} else if earlier.fact != fact {
		violation(invariant, "%v: %+v according to %s, but %+v according to %s",
			subject, fact, source, earlier.fact, earlier.source)
	}
}

// latest returns the highest revision seen so far. A linearizable request that starts now cannot see a lower one.
func (h *history) latest() claim[int64] {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.newest
}

func (h *history) sawRevision(revision int64, source string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if revision > h.newest.fact {
		h.newest = claim[int64]{revision, source}
	}
}

func (h *history) sawChange(at position, c change, source string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	agree("a revision has one content", h.changes, at, c, source)
	if c != unchanged && c != deleted {
		agree("a write takes effect once", h.written, string(c), at, source)
	}
}

// sawNoChange records that no revision from first to last changed a key.
func (h *history) sawNoChange(key string, first, last int64, source string) {
	for revision := first; revision <= last; revision++ {
		h.sawChange(position{key, revision}, unchanged, source)
	}
}

// sawState records a key's state. kv is nil if the key does not exist.
func (h *history) sawState(at position, kv *mvccpb.KeyValue, source string) {
	var s state
	if kv != nil {
		s = stateOf(kv)
		if kv.ModRevision > at.revision {
			violation("a read sees no later revision", "%v: %+v according to %s", at, s, source)
		}
		h.sawChange(position{at.key, kv.ModRevision}, setTo(kv.Value), source)
		h.sawNoChange(at.key, kv.ModRevision+1, at.revision, source)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	agree("a key has one state at a revision", h.states, at, s, source)
}

// willCompact records a request for a compaction before it is sent.
func (h *history) willCompact(revision int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.compaction = max(h.compaction, revision)
}

// oldestKept returns the lowest revision that no compaction can have touched.
func (h *history) oldestKept() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.compaction + 1
}

// sawCompacted checks a member's claim that a revision is no longer available.
func (h *history) sawCompacted(revision int64, source string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if revision >= h.compaction {
		violation("history is kept until it is compacted", "%s lacks revision %d, but no compaction went beyond %d",
			source, revision, h.compaction)
	}
}

// replay checks that a key's states follow from its changes, wherever both are known.
func (h *history) replay(key string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var want state
	known := true
	for revision := int64(2); revision <= h.newest.fact; revision++ {
		at := position{key, revision}
		got, observed := h.states[at]
		switch c := h.changes[at].fact; c {
		case "":
			known = false
		case unchanged:
		case deleted:
			want = state{}
			known = true
		default:
			want.value = string(c[len(setTo(nil)):])
			want.modified = revision
			want.version++
			if want.created == 0 {
				want.created = revision
			}
		}
		if !observed {
			continue
		}
		want.lease = got.fact.lease // a change does not say which lease it attaches
		if known && got.fact != want {
			violation("a key's state follows from its changes", "%v: %+v according to %s, want %+v",
				at, got.fact, got.source, want)
		}
		want = got.fact
		known = true
	}
}
