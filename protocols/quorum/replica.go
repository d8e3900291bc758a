package quorum

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/sim"
)

// replica is the part that Dynamo and ABD share. It stores key versions in pages, writes them to disk before revealing
// them, and handles Read and Write.
type replica struct {
	ring
	rule
	id    sim.NodeID
	pages []page
	trees []tree // by range; empty without anti-entropy
	issue issue

	collects bool // tombstones are collected; for the convergence checks

	changed  []int    `summary:"-"` // pages whose latest state is not yet being written
	flushing bool     // a batch of writes is in flight, and the next must wait for it
	batch    uint64   `summary:"-"` // the current batch number
	waiting  []parcel // messages that wait for a page

	journal `summary:"-"`
	Counts  `summary:"-"`
	history responses
}

// page is the unit in which the store is written. Its entries are immutable and sorted by key; a change creates a new
// slice. A page alternates between two disk keys, so a torn write leaves the previous state.
type page struct {
	entries       []Entry
	written       []Entry `summary:"-"` // the entries when the page was last written
	begun         begun   // for Dynamo: the writes of these keys that this server has coordinated
	sequence      uint64  `summary:"-"`
	dirty, flying bool    // dirty: changed since the last write; flying: a write is not yet durable
}

// saved is a page on disk.
type saved struct {
	Sequence uint64
	Entries  []Entry
	Begun    begun
}

func (s saved) sequence() uint64 { return s.Sequence }
func (s saved) String() string   { return fmt.Sprintf("%v", s.Entries) }
func (e Entry) String() string   { return fmt.Sprintf("%s: %v", e.Key, e.Versions) }

// find returns the entry of a key, or nil.
func (p *page) find(k string) *Entry {
	i, ok := p.index(k)
	if !ok {
		return nil
	}
	return &p.entries[i]
}

// index returns the position of a key's entry, or where to insert it, and whether it exists.
func (p *page) index(key string) (int, bool) {
	return sort.Find(len(p.entries), func(i int) int { return strings.Compare(key, p.entries[i].Key) }) // copies no entry
}

// issuePage is the pseudo page number of the coordinator's durable record of the writes that it started.
const issuePage = -1

// newReplica returns an empty replica, which resolves conflicts by the given rule. If synced is set, it keeps a Merkle
// tree of each key range for anti-entropy.
func newReplica(ring ring, rule rule, synced bool) replica {
	r := replica{ring: ring, rule: rule, pages: make([]page, ring.pages())}
	if synced {
		r.trees = make([]tree, ring.ranges)
		for i := range r.trees {
			r.trees[i] = newTree(ring.leaves)
		}
	}
	return r
}

// versions returns the server's versions of a key.
func (r *replica) versions(key string) []Version {
	if e := r.pages[r.pageOf(key)].find(key); e != nil {
		return e.Versions
	}
	return nil
}

// hinted returns the versions of a key that this server holds as a hint for another.
func (r *replica) hinted(key string, id sim.NodeID) []Version {
	if e := r.pages[r.hintPage(id)].find(key); e != nil {
		return e.Versions
	}
	return nil
}

// store merges versions into a page's entry and reports whether the entry changed.
func (r *replica) store(page int, key string, versions []Version) bool {
	var have []Version
	if e := r.pages[page].find(key); e != nil {
		have = e.Versions
	}
	// Merge, and do not overwrite: a delayed or duplicated message would undo a later write (the planted bug
	// BlindStore).
	merged := r.merge(have, versions)
	if r.bug == BlindStore {
		merged = versions
	}
	if equal(have, merged) {
		return false
	}
	r.setVersions(page, key, merged)
	return true
}

// setVersions replaces a key's versions in a page, the unit of disk writes, and marks the page for the next flush. It
// copies the page's entries, which disk writes and clones share. An entry with no versions is removed, unless it has a
// counter of writes for version vectors (Dots), which must never start over.
func (r *replica) setVersions(page int, key string, versions []Version) {
	p := &r.pages[page]
	i, found := p.index(key)
	e := Entry{Key: key}
	if found {
		e = p.entries[i]
	}
	r.rehash(page, e, versions) // updates the Merkle tree
	e.Versions = versions
	switch remove := len(versions) == 0 && e.Dots == 0; {
	case found && remove:
		p.entries = slices.Concat(p.entries[:i], p.entries[i+1:])
	case found:
		p.entries = slices.Clone(p.entries)
		p.entries[i] = e
	case !remove:
		p.entries = slices.Insert(slices.Clone(p.entries), i, e)
	}
	r.markDirty(page)
	r.record(event{what: pageChanged, page: page, key: key, versions: versions}) // for the checks and metrics
}

// nextDot returns the dot (this server's ID and its next write counter) that identifies a new write of a key in version
// vectors. The counter is stored in the key's entry, and becomes durable with its page.
func (r *replica) nextDot(key string) Dot {
	n := r.pageOf(key)
	p := &r.pages[n]
	i, found := p.index(key)
	p.entries = slices.Clone(p.entries)
	if !found {
		p.entries = slices.Insert(p.entries, i, Entry{Key: key})
	}
	p.entries[i].Dots++
	r.markDirty(n)
	return Dot{r.id, p.entries[i].Dots}
}

// markDirty adds a page to the next flush. That includes pages of hints, which may count toward a sloppy quorum (the
// planted bug HintsForgotten).
func (r *replica) markDirty(page int) {
	if r.bug == HintsForgotten && r.isHintPage(page) {
		return
	}
	p := &r.pages[page]
	if !p.dirty {
		p.dirty = true
		r.changed = append(r.changed, page)
	}
}

// onRead replies with a key's versions once they are durable, so a replica never reveals data that it could lose. A
// stand-in replies with its hints for the replica that was addressed.
func (r *replica) onRead(env *sim.Env, from sim.NodeID, m Read) {
	page := r.pageOf(m.Key)
	versions := r.versions(m.Key)
	if isStandIn := m.For != r.id; isStandIn {
		page = r.hintPage(m.For)
		versions = r.merge(versions, r.hinted(m.Key, m.For))
	}
	r.sendWhenDurable(env, page, from, ReadReply{Call: m.Call, Versions: versions, For: m.For})
}

// onWrite merges versions into a key's entry, or into the hints for another server, and replies once they are durable.
// A Write with Call 0 is a read repair, and gets no reply.
func (r *replica) onWrite(env *sim.Env, from sim.NodeID, m Write) {
	page := r.pageOf(m.Key)
	isRepair := m.Call == repairCall
	switch {
	case m.For != r.id: // this server stands in for the replica
		page = r.hintPage(m.For)
		if r.store(page, m.Key, m.Versions) {
			r.HintsKept++
		}
	case isRepair && r.bug == RepairBackwards:
		r.setVersions(page, m.Key, m.Versions) // overwrites without merging
	default:
		changed := r.store(page, m.Key, m.Versions)
		if changed && isRepair {
			r.Repaired++
			r.record(event{what: repaired})
		}
	}
	if !isRepair {
		r.sendWhenDurable(env, page, from, WriteReply{m.Call, m.For})
	}
}

// clone returns an independent copy. The pages' entries are immutable, so the copy shares them.
func (r *replica) clone() replica {
	c := *r
	c.pages = slices.Clone(r.pages)
	c.trees = slices.Clone(r.trees)
	for i := range c.trees {
		c.trees[i] = slices.Clone(r.trees[i])
	}
	c.changed = slices.Clone(r.changed)
	c.waiting = slices.Clone(r.waiting)
	c.recent = slices.Clone(r.recent) // the journal's events
	return c
}
