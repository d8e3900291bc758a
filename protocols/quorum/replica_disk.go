package quorum

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/sim"
)

// parcel is an outgoing message that is held until a page of the store is durable.
type parcel struct {
	page int
	to   sim.NodeID
	m    Message
}

// issue is the durable record of the writes that a coordinator has started. It holds the last stamp, so that no stamp
// is used twice, and the client requests, so that no request is executed twice. It is written to disk in the same way
// as a page.
type issue struct {
	stamp         Stamp
	begun         begun
	sequence      uint64
	dirty, flying bool
}

// savedIssue is an issue on disk.
type savedIssue struct {
	Sequence uint64
	Stamp    Stamp
	Begun    begun
}

func (s savedIssue) sequence() uint64 { return s.Sequence }
func (s savedIssue) String() string   { return fmt.Sprintf("issued %v", s.Stamp) }

// keysPerPage is the number of disk keys between which a page alternates.
const keysPerPage = 2

// pageName returns the disk key for a page's write with the given sequence number. A page alternates between two keys.
// issuePage is negative, and stands for the coordinator's record of the writes that it started.
func pageName(page int, sequence uint64) string {
	if uint(page) < uint(len(pageNames)) { // precomputed; a negative page converts to a large number
		return pageNames[page][sequence%keysPerPage]
	}
	if page == issuePage {
		return [keysPerPage]string{"issue/0", "issue/1"}[sequence%keysPerPage]
	}
	return formatPageName(page, sequence)
}

// pageNames spares most writes from formatting their keys.
var pageNames = func() (names [256][keysPerPage]string) {
	for page := range names {
		names[page] = [keysPerPage]string{formatPageName(page, 0), formatPageName(page, 1)}
	}
	return names
}()

// formatPageName builds a page's disk key, such as "page 3/1".
func formatPageName(page int, sequence uint64) string {
	slot := "/" + strconv.FormatUint(sequence%keysPerPage, 10)
	return "page " + strconv.Itoa(page) + slot
}

// sendWhenDurable sends a message once the page's current state is durable. Otherwise a crash could lose a write that
// the message has acknowledged or revealed (the planted bug AckBeforeDurable).
func (r *replica) sendWhenDurable(env *sim.Env, page int, to sim.NodeID, m Message) {
	if r.isDurable(page) || r.bug == AckBeforeDurable {
		env.Send(to, m)
		return
	}
	r.waiting = append(r.waiting, parcel{page, to, m})
}

// isDirty reports whether a page has changed since its last write began.
func (r *replica) isDirty(page int) bool {
	if page == issuePage {
		return r.issue.dirty
	}
	return r.pages[page].dirty
}

// isDurable reports whether a page's current state is on disk: it is unchanged, and no write of it is in flight.
func (r *replica) isDurable(page int) bool {
	if page == issuePage {
		return !r.issue.dirty && !r.issue.flying
	}
	return !r.pages[page].dirty && !r.pages[page].flying
}

// flush writes the changed pages as one batch (group commit), unless an earlier batch is still in flight, and sends the
// messages that waited for them. It runs last in a handler, because everything sent after a write waits for the disk.
func (r *replica) flush(env *sim.Env) {
	hasChanges := len(r.changed) > 0 || r.issue.dirty // issue is the coordinator's record of the writes that it started
	if r.flushing || !hasChanges {
		return
	}
	r.flushing = true
	r.batch++
	for _, i := range r.changed {
		r.persistPage(env, i)
	}
	if r.issue.dirty {
		r.persistIssue(env)
	}
	r.changed = r.changed[:0]
	env.Send(r.id, flushed{env.Incarnation(), r.batch}) // arrives when the batch is durable
	for _, w := range r.waiting {
		env.Send(w.to, w.m)
	}
	r.waiting = slices.Delete(r.waiting, 0, len(r.waiting)) // keeps the memory
}

// persistPage starts to write page i to disk.
func (r *replica) persistPage(env *sim.Env, i int) {
	p := &r.pages[i]
	// The next sequence number selects the page's other disk key, so a torn write leaves the previous state (the
	// planted bug PageOverwritten).
	p.sequence++
	if r.bug == PageOverwritten {
		p.sequence++ // reuse the same disk key
	}
	p.written = p.entries
	p.dirty = false
	p.flying = true // until onFlushed learns that the write is durable
	env.Persist(pageName(i, p.sequence), saved{p.sequence, p.entries, p.begun})
}

// persistIssue starts to write the coordinator's last stamp, and the client requests that it has begun, to disk.
func (r *replica) persistIssue(env *sim.Env) {
	r.issue.sequence++
	r.issue.dirty = false
	r.issue.flying = true
	env.Persist(pageName(issuePage, r.issue.sequence), savedIssue{r.issue.sequence, r.issue.stamp, r.issue.begun})
}

// onFlushed records that the current batch of disk writes is durable, so no page is in flight (flying) any longer. It
// sends the waiting messages whose pages have not changed again.
func (r *replica) onFlushed(env *sim.Env, m flushed) {
	if m != (flushed{env.Incarnation(), r.batch}) { // it is about another batch, or an earlier incarnation
		return
	}
	r.flushing = false
	for i := range r.pages {
		if p := &r.pages[i]; p.flying {
			p.flying = false
			r.record(event{what: pageDurable, page: i, entries: p.written})
		}
	}
	r.issue.flying = false // the coordinator's record of its writes, which may have been in the batch
	r.waiting = slices.DeleteFunc(r.waiting, func(w parcel) bool {
		if r.isDirty(w.page) {
			return false
		}
		env.Send(w.to, w.m)
		return true
	})
}

// sequenced is a value stored on disk with a sequence number: a page of the store, or the coordinator's record of the
// writes that it started.
type sequenced interface{ sequence() uint64 }

// recall returns the later of a page's two states on disk, ignoring a torn one.
func recall[S sequenced](env *sim.Env, page int) (latest S) {
	for i := range uint64(keysPerPage) {
		v, _ := env.Recall(pageName(page, i))
		if s, ok := v.(S); ok && s.sequence() > latest.sequence() {
			latest = s
		}
	}
	return latest
}

// restore recovers the pages and the record of issued writes from the disk, and rebuilds the Merkle trees. The dot
// counters and the last stamp must survive, or two writes could get the same ID (the planted bug StampsForgotten).
func (r *replica) restore(env *sim.Env) {
	r.id = env.ID()
	if env.Incarnation() == 0 { // the first start, with an empty disk
		return
	}
	for i := range r.pages {
		s := recall[saved](env, i)
		if r.bug == StampsForgotten {
			s.Entries = withoutDots(s.Entries)
		}
		for _, e := range s.Entries {
			r.rehash(i, Entry{Key: e.Key}, e.Versions) // adds the entry to its Merkle tree
		}
		r.pages[i] = page{entries: s.Entries, written: s.Entries, begun: s.Begun, sequence: s.Sequence}
	}
	s := recall[savedIssue](env, issuePage)
	if r.bug == StampsForgotten {
		s.Stamp = Stamp{}
	}
	r.issue = issue{stamp: s.Stamp, begun: s.Begun, sequence: s.Sequence}
}

// withoutDots returns a copy of the entries with their dot counters reset, for the planted bug StampsForgotten.
func withoutDots(entries []Entry) []Entry {
	entries = slices.Clone(entries)
	for i := range entries {
		entries[i].Dots = 0
	}
	return entries
}
