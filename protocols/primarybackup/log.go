package primarybackup

import (
	"slices"

	"lightcone/protocols/kv"
)

// Entry is a command and the view in which its primary appended it.
type Entry struct {
	View    Number
	Command kv.Command
}

// Span says that the entries after the previous span, up to Last, were created in View. A log's spans are its history
// and show where two logs diverge, like Kafka's leader epochs (KIP-101).
type Span struct {
	View Number
	Last uint64
}

// log holds the entries after a snapshot, numbered from 1. An index and a view identify an entry, because a view has
// one primary, which creates one entry per index.
type log struct {
	base    Position // where the snapshot ends
	baseSum uint64
	entries []Entry  // never modified in place, because messages share parts of it
	sums    []uint64 // hash of the whole log up to each entry
	spans   []Span   // starting from the very first entry

	// kept holds the last entries that the snapshot covers, for as long as a primary may have to send them. They end at
	// base, and exist only in memory.
	kept []Entry
}

// floor returns the index after which the log can send every entry.
func (l *log) floor() uint64 { return l.base.Index - uint64(len(l.kept)) }

// last returns the index of the last entry, or that of the snapshot if no entry follows it.
func (l *log) last() uint64 { return l.base.Index + uint64(len(l.entries)) }

// end returns the position of the last entry.
func (l *log) end() Position { return l.position(l.last()) }

// position returns the index i together with the view in which that entry was created. i must be at most last. base is
// the position at which the snapshot ends.
func (l *log) position(i uint64) Position {
	switch {
	case i == 0:
		return Position{}
	case i == l.base.Index:
		return l.base
	case i < l.base.Index: // the entry is compacted, but the spans (the log's index ranges by view) still have its view
		k := slices.IndexFunc(l.spans, func(s Span) bool { return i <= s.Last })
		return Position{l.spans[k].View, i}
	}
	return Position{l.entries[i-l.base.Index-1].View, i}
}

// has reports whether the log is known to have the entry at p.
func (l *log) has(p Position) bool {
	return l.base.Index <= p.Index && p.Index <= l.last() && l.position(p.Index) == p
}

// includes is like has, but also finds an entry that the snapshot covers.
func (l *log) includes(p Position) bool { return p.Index <= l.last() && l.position(p.Index) == p }

// entry returns the entry at index i, which must be after the snapshot and at most last.
func (l *log) entry(i uint64) Entry { return l.entries[i-l.base.Index-1] }

// sum returns a hash of the whole log up to index i, which must be between base.Index and last. Logs with equal sums
// are equal up to that index.
func (l *log) sum(i uint64) uint64 {
	if i == l.base.Index {
		return l.baseSum
	}
	return l.sums[i-l.base.Index-1]
}

// slice returns at most n entries from index i. The index must be above floor: after the snapshot, or among the
// compacted entries that are kept for sending. The result has no spare capacity, so an append to it cannot overwrite
// the log.
func (l *log) slice(i uint64, n int) []Entry {
	if i <= l.base.Index { // it starts among the compacted entries that are kept for sending
		kept := l.kept[i-l.floor()-1:]
		if len(kept) >= n {
			return kept[:n:n]
		}
		return slices.Concat(kept, l.slice(l.base.Index+1, n-len(kept)))
	}
	from := int(i - l.base.Index - 1)
	to := min(len(l.entries), from+n)
	return l.entries[from:to:to]
}

// append adds an entry. It extends the running hash of the log (sums), and the log's index ranges by view (spans).
func (l *log) append(e Entry) {
	sum := mix(mix(l.sum(l.last()), uint64(e.View)), e.Command.Hash())
	if len(l.entries) == cap(l.entries) { // append would grow a long log by a quarter, and copy it five times over
		l.entries = slices.Grow(l.entries, len(l.entries))
	}
	l.entries = append(l.entries, e)
	l.sums = append(l.sums, sum)
	if n := len(l.spans); n > 0 && l.spans[n-1].View == e.View {
		l.spans[n-1].Last = l.last()
	} else {
		l.spans = append(l.spans, Span{e.View, l.last()})
	}
}

// truncate removes the entries from index i on. It copies the rest, because later appends would otherwise overwrite
// entries that messages in flight share.
func (l *log) truncate(i uint64) {
	n := int(i - l.base.Index - 1)
	l.entries = slices.Clone(l.entries[:n])
	l.sums = slices.Clone(l.sums[:n])
	l.spans = truncateSpans(l.spans, i-1)
}

// truncateSpans returns a copy of spans, a log's index ranges by view, truncated after the index last.
func truncateSpans(spans []Span, last uint64) []Span {
	var kept []Span
	covered := uint64(0) // the last index in kept
	for _, s := range spans {
		if covered >= last {
			break
		}
		covered = min(s.Last, last)
		kept = append(kept, Span{s.View, covered})
	}
	return kept
}

// compact removes the entries that snapshot s covers. Those after the index discardable move to kept, since a server
// that is catching up still needs them. kept holds the compacted entries from floor+1 to the end of the snapshot.
func (l *log) compact(s *Snapshot, discardable uint64) {
	n := int(s.At.Index - l.base.Index) // the entries that the snapshot covers
	if discardable < s.At.Index {
		drop := max(discardable, l.floor()) - l.floor() // how many of the old and new kept entries nobody needs
		l.kept = append(l.kept, l.entries[:n]...)[drop:]
	} else {
		l.kept = nil
	}
	l.entries = slices.Clone(l.entries[n:])
	l.sums = slices.Clone(l.sums[n:])
	l.base = s.At
	l.baseSum = s.Sum
}

// snapshot returns a Snapshot of the store at index i.
func (l *log) snapshot(i uint64, store *kv.Store) *Snapshot {
	return &Snapshot{At: l.position(i), Sum: l.sum(i), Store: store, Spans: truncateSpans(l.spans, i)}
}

// logAfter returns the empty log that follows a snapshot.
func logAfter(s *Snapshot) log { return log{base: s.At, baseSum: s.Sum, spans: slices.Clone(s.Spans)} }

// clone returns an independent copy.
func (l log) clone() log {
	l.entries = slices.Clone(l.entries)
	l.sums = slices.Clone(l.sums)
	l.spans = slices.Clone(l.spans)
	l.kept = slices.Clone(l.kept)
	return l
}

// mix adds x to a running hash.
func mix(h, x uint64) uint64 {
	x = (h^x)*0x9e3779b97f4a7c15 + x
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9 // the middle of SplitMix64 (Steele, Lea, Flood, OOPSLA 2014)
	return x ^ x>>27
}
