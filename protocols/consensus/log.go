package consensus

import (
	"fmt"
	"slices"
)

// mirror is a copy of a server's log as of the last check.
type mirror struct {
	first   Index
	entries []Entry
}

func (m *mirror) last() Index { return m.first + Index(len(m.entries)) - 1 }

// update refreshes the copy. It returns the first new index, and the range cut..end-1 of old entries that changed,
// which is empty if cut == end. It scans back from the end of the log only while entries differ, so it misses a change
// in the middle that leaves the end unchanged.
func (m *mirror) update(n Node, first, last Index) (fresh, cut, end Index) {
	if m.entries == nil {
		m.first = first
	}
	end = m.last() + 1
	keep := min(m.last(), last)
	for keep >= max(first, m.first) && n.Entry(keep) != m.entries[keep-m.first] {
		keep--
	}
	cut = keep + 1
	switch {
	case first == m.first && cut == end: // nearly always
	case first > keep+1 || first < m.first: // a snapshot replaced the log
		m.first, m.entries = first, m.entries[:0]
		cut = min(cut, end)
	default:
		m.entries = m.entries[first-m.first : keep+1-m.first]
		m.first = first
	}
	fresh = m.last() + 1
	if n := int(last - m.last()); n > 0 && len(m.entries)+n > cap(m.entries) {
		m.entries = slices.Grow(m.entries, max(n, len(m.entries)))
	}
	for i := fresh; i <= last; i++ {
		m.entries = append(m.entries, n.Entry(i))
	}
	return fresh, cut, end
}

// leaderAppendOnly checks that a leader never overwrites or deletes entries in its log; it only appends new entries
// (Raft, figure 3).
type leaderAppendOnly struct{ ends []logEnd }

// logEnd is the end of a leader's log at the last check. It is zero for any other server.
type logEnd struct {
	term  Term // that the server leads
	index Index
	entry Entry // zero if it was only in a snapshot
}

func (h *leaderAppendOnly) checker(int) func(*change) error { return h.see }

func (h *leaderAppendOnly) see(c *change) error {
	n := c.node
	was := h.ends[c.id]
	h.ends[c.id] = logEnd{}
	if n == nil || !n.leader {
		return nil
	}
	now := logEnd{term: n.term, index: n.last}
	if n.last >= n.first {
		now.entry = n.entry(n.last)
	}
	h.ends[c.id] = now
	if was.term != n.term {
		return nil
	}
	from := was.index
	isComparable := was.entry != Entry{} && was.index >= n.first
	switch {
	case n.cut < n.end: // only a checker that has seen the whole earlier log can tell where the change begins
		from = n.cut
	case was.index > n.last:
		from = n.last + 1
	case !isComparable || n.entry(was.index) == was.entry:
		return nil
	}
	return fmt.Errorf("%v, the leader of term %d, changed its log entries from index %d to %d", c.id, n.term, from, was.index)
}

// logMatching checks that if two logs contain an entry with the same index and term, then the logs are identical in all
// entries up through the given index (Raft, figure 3). It checks this by induction: the same index and term must always
// mean the same entry and the same preceding term. Logs that have since been lost are included.
type logMatching struct{ seen places }

func (h *logMatching) checker(int) func(*change) error { return h.see }

func (h *logMatching) see(c *change) error {
	seen := &h.seen
	n := c.node
	if n == nil {
		return nil
	}
	if n.compacted {
		if err := seen.linkToSnapshot(n); err != nil {
			return fmt.Errorf("the entry of %v at index %d, of term %d, %w", c.id, n.first, n.entry(n.first).Term, err)
		}
	}
	if n.fresh > n.last {
		return nil
	}
	e := occupant{linked: n.fresh == 1}
	if n.fresh > n.first {
		e.before, e.linked = n.entry(n.fresh-1).Term, true
	}
	seen.reach(n.last)
	for i := n.fresh; i <= n.last; i++ {
		e.Entry = n.entry(i)
		if seen.first[i] != e {
			if err := seen.take(i, e); err != nil {
				return fmt.Errorf("the entry of %v at index %d, of term %d, %w", c.id, i, e.Term, err)
			}
		}
		e.before, e.linked = e.Term, true
	}
	return nil
}

// occupant is an entry that was at some index of some log.
type occupant struct {
	Entry
	before Term // the term of the entry before it
	linked bool // before is known; false for the first entry after a snapshot
}

// places holds every entry that was ever at each index. Most indexes have only one.
type places struct {
	first []occupant
	more  map[Index][]occupant
}

// reach grows the table to include index last.
func (p *places) reach(last Index) {
	if int(last) >= cap(p.first) {
		p.first = slices.Grow(p.first, int(last)+1) // append would grow a long table by only a quarter
	}
	if int(last) >= len(p.first) {
		p.first = append(p.first, make([]occupant, int(last)+1-len(p.first))...)
	}
}

// linkToSnapshot checks the first entry of a compacted log against the term of the last entry that was discarded, if the
// node reports that term.
func (p *places) linkToSnapshot(n *server) error {
	node, ok := n.node.(interface{ CompactedTerm() Term })
	if !ok || n.first == 1 || n.first > n.last {
		return nil
	}
	p.reach(n.first)
	return p.take(n.first, occupant{Entry: n.entry(n.first), before: node.CompactedTerm(), linked: true})
}

func (p *places) take(at Index, e occupant) error {
	first := &p.first[at]
	if *first == (occupant{}) {
		*first = e
	}
	if first.Term == e.Term {
		return first.match(e)
	}
	more := p.more[at]
	for i := range more {
		if more[i].Term == e.Term {
			return more[i].match(e)
		}
	}
	p.more[at] = append(more, e)
	return nil
}

func (o *occupant) match(e occupant) error {
	switch {
	case o.Hash != e.Hash:
		return fmt.Errorf("has hash %x, but in another log it has hash %x", e.Hash, o.Hash)
	case !o.linked:
		o.before, o.linked = e.before, e.linked
	case e.linked && o.before != e.before:
		return fmt.Errorf("follows an entry of term %d, but in another log it follows an entry of term %d", e.before, o.before)
	}
	return nil
}
