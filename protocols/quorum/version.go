package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// Stamp orders versions by Time, then Count, then Writer. In ABD, Time is 0 and (Count, Writer) is the paper's
// timestamp. With wall clocks, Count is 0; with hybrid clocks, Time and Count are the clock's two parts. The zero Stamp
// belongs to a key that was never written.
type Stamp struct {
	Time   sim.Local
	Count  uint64
	Writer sim.NodeID
}

// compare is negative if s comes before t, positive if after, 0 if they are the same.
func (s Stamp) compare(t Stamp) int {
	switch {
	case s.Time != t.Time:
		return sign(s.Time < t.Time)
	case s.Count != t.Count:
		return sign(s.Count < t.Count)
	case s.Writer != t.Writer:
		return sign(s.Writer < t.Writer)
	}
	return 0
}

// sign returns the result of comparing two unequal values: -1 if the first is less, and otherwise 1.
func sign(less bool) int {
	if less {
		return -1
	}
	return 1
}

// String shows the parts of the stamp that are in use, and then the writer: a count for ABD, a time for a wall clock,
// and both for a hybrid clock.
func (s Stamp) String() string {
	switch {
	case s.Time == 0:
		return fmt.Sprintf("%d.%v", s.Count, s.Writer)
	case s.Count == 0:
		return fmt.Sprintf("%v.%v", s.Time, s.Writer)
	}
	return fmt.Sprintf("%v+%d.%v", s.Time, s.Count, s.Writer)
}

// Version is one value of a key, or a tombstone that marks its deletion.
type Version struct {
	Value   string
	Deleted bool
	Stamp   Stamp
	Dot     Dot     // for version vectors: the write's ID
	Context Context // for version vectors: the writes that this one replaces
}

// String shows the value, followed by its dot and context with version vectors, and otherwise by its stamp.
func (v Version) String() string {
	value := v.Value
	if v.Deleted {
		value = "(deleted)"
	}
	if v.Dot != (Dot{}) {
		return fmt.Sprintf("%s@%v%v", value, v.Dot, v.Context)
	}
	return fmt.Sprintf("%s@%v", value, v.Stamp)
}

// compare orders versions by Stamp. Two writes in the same tick of one wall clock can tie, and are then ordered by
// content. A tombstone beats a value, as in Cassandra.
func (v Version) compare(w Version) int {
	if c := v.Stamp.compare(w.Stamp); c != 0 {
		return c
	}
	if v.Deleted != w.Deleted {
		return sign(w.Deleted) // v is less if w is the tombstone
	}
	return strings.Compare(v.Value, w.Value)
}

// same reports whether two versions are identical.
func (v Version) same(w Version) bool { return v.Dot == w.Dot && v.compare(w) == 0 }

// newest returns the sibling that a client sees: the one with the greatest stamp. ok is false if there are no versions.
func newest(versions []Version) (v Version, ok bool) {
	for _, w := range versions {
		if !ok || w.compare(v) > 0 {
			v = w
			ok = true
		}
	}
	return v, ok
}

// equal reports whether two sets of versions, each in the order that merge produces, are the same.
func equal(a, b []Version) bool { return slices.EqualFunc(a, b, Version.same) }

// allDeleted reports whether all versions are tombstones, and so equivalent to a missing key.
func allDeleted(versions []Version) bool {
	return !slices.ContainsFunc(versions, func(v Version) bool { return !v.Deleted })
}

// rule resolves conflicts between versions of a key.
type rule struct {
	vector bool // use version vectors instead of last write wins
	bug    Bug
}

// merge combines a replica's versions of a key (have) with those that it has received (got). With last write wins, it
// returns the version with the highest timestamp. With version vectors, it returns every version that is not
// superseded, sorted by dot. It is commutative, associative and idempotent, so replicas converge in whatever order the
// writes arrive. If got adds nothing, it returns have itself.
func (r rule) merge(have, got []Version) []Version {
	switch {
	case len(got) == 0:
		return have
	case len(have) == 0:
		return got
	case r.vector:
		return r.mergeSiblings(have, got)
	case r.wins(got[0], have[0]): // with last write wins, a key has only one version
		return got
	}
	return have
}

// wins reports whether v wins over w under last write wins. Equal clock readings need a tie-break, or each replica
// would keep the version that came first (the planted bug NoTieBreak).
func (r rule) wins(v, w Version) bool {
	if r.bug == NoTieBreak {
		return v.Stamp.Time > w.Stamp.Time
	}
	return v.compare(w) > 0
}

// mergeSiblings merges two sets of versions with version vectors. It keeps each version that no version of the other
// set supersedes. Concurrent versions all stay, since no writer has seen them all (Dynamo, section 4.4; the planted bug
// SiblingsDropped).
func (r rule) mergeSiblings(have, got []Version) []Version {
	if covers(have, got) {
		return have
	}
	var out []Version
	for _, v := range have {
		if !isSuperseded(v, got) {
			out = append(out, v)
		}
	}
	for _, v := range got {
		if !isSuperseded(v, have) && !slices.ContainsFunc(out, v.same) {
			out = append(out, v)
		}
	}
	// A fixed order makes equal sets compare and hash alike (TestMergeIsASemilattice).
	// Dots can tie, since a server that has lost its disk uses them again.
	slices.SortStableFunc(out, func(a, b Version) int { return cmp.Or(a.Dot.compare(b.Dot), a.compare(b)) })
	if r.bug == SiblingsDropped {
		v, _ := newest(out)
		return []Version{v}
	}
	return out
}

// isSuperseded reports whether one of the versions in by has v in its context, which means that its writer had seen v.
func isSuperseded(v Version, by []Version) bool {
	return slices.ContainsFunc(by, func(w Version) bool { return w.Context.Covers(v.Dot) })
}

// covers reports whether every version in got is either in have or superseded by a version in have.
func covers(have, got []Version) bool {
	for _, v := range got {
		if !slices.ContainsFunc(have, v.same) && !isSuperseded(v, have) {
			return false
		}
	}
	return true
}

// subsumes reports whether have equals or supersedes got, so that merging got into it would change nothing.
func (r rule) subsumes(have, got []Version) bool {
	switch {
	case len(got) == 0:
		return true
	case len(have) == 0:
		return false
	case r.vector:
		return covers(have, got)
	}
	return have[0].compare(got[0]) >= 0 // with last write wins, a key has only one version
}
