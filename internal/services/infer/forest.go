package infer

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"lightcone/internal/services/spans"
)

// MaxDepth is the largest number of spans on a path from a root span.
const MaxDepth = 10_000

// Values of forest.parent that are not indexes.
const (
	noParent      = -1
	missingParent = -2
)

// forest arranges spans in trees. Spans are identified by their index.
type forest struct {
	spans    []spans.Span
	parent   []int32
	offsets  []int32 // the children of span i are siblings[offsets[i]:offsets[i+1]]
	siblings []int32
	roots    []int32
	polls    map[spanName]bool // the consumer spans that only fetch messages; see adopt
	traces   int
	skipped  *spans.Skips
}

// spanName identifies the spans that one piece of code records.
type spanName struct{ service, name spans.Text }

// newForest sorts the spans of a set in place, and connects them.
func newForest(set *spans.Set, skipped *spans.Skips) (*forest, error) {
	f := &forest{spans: set.Spans, skipped: skipped, polls: map[spanName]bool{}}
	slices.SortFunc(f.spans, compareSpans)
	f.removeDuplicates()
	f.findParents()
	f.followLinks(set.Links)
	f.listChildren()
	return f, f.checkDepth()
}

func (f *forest) children(i int32) []int32 { return f.siblings[f.offsets[i]:f.offsets[i+1]] }

// compareSpans orders spans by their ids, and then by everything else, so that the order of the input has no effect.
// Among the spans of one id and one service, the timed ones come first.
func compareSpans(a, b spans.Span) int {
	if c := a.Trace.Compare(b.Trace); c != 0 {
		return c
	}
	if a.ID != b.ID {
		return cmp.Compare(a.ID, b.ID)
	}
	return cmp.Or(cmp.Compare(a.Flags&spans.Untimed, b.Flags&spans.Untimed), cmp.Compare(a.Start, b.Start), cmp.Compare(b.Kind, a.Kind),
		cmp.Compare(b.Duration, a.Duration), cmp.Compare(b.Flags, a.Flags))
}

// maxSharing bounds the number of spans of one id that are compared with each other. Zipkin has two, or a few if a
// proxy retries.
const maxSharing = 16

// removeDuplicates merges the copies of a span, and the pieces of a span that was reported in parts.
func (f *forest) removeDuplicates() {
	kept, first := f.spans[:0], 0 // first is the index of the first kept span with the current id
	for _, s := range f.spans {
		if len(kept) == 0 || kept[first].Trace != s.Trace {
			f.traces++
			first = len(kept)
		} else if kept[first].ID != s.ID {
			first = len(kept)
		}
		i := slices.IndexFunc(kept[first:], func(k spans.Span) bool { return duplicates(&k, &s) })
		switch {
		case i >= 0:
			k := &kept[first+i]
			k.Parent, k.Name, k.Peer = cmp.Or(k.Parent, s.Parent), cmp.Or(k.Name, s.Name), cmp.Or(k.Peer, s.Peer)
			k.Weight, k.Flags = max(k.Weight, s.Weight), k.Flags|s.Flags&spans.Failed
		case len(kept)-first < maxSharing:
			kept = append(kept, s)
		}
	}
	f.skipped.Add(len(f.spans)-len(kept), "span", "duplicate")
	f.spans = kept
}

func duplicates(kept, s *spans.Span) bool {
	if s.Is(spans.Untimed) {
		return (s.Service == 0 || s.Service == kept.Service) && (s.Is(spans.NoKind) || s.Kind == kept.Kind)
	}
	return s.Service == kept.Service && s.Kind == kept.Kind && s.Start == kept.Start
}

// find returns the range of the spans with an id, searching from lo up to hi.
func (f *forest) find(ref spans.Ref, lo, hi int) (from, to int) {
	from = lo + sort.Search(hi-lo, func(i int) bool {
		s := &f.spans[lo+i]
		return cmp.Or(s.Trace.Compare(ref.Trace), cmp.Compare(s.ID, ref.ID)) >= 0
	})
	for to = from; to < hi && f.spans[to].ID == ref.ID && f.spans[to].Trace == ref.Trace; to++ {
	}
	return from, to
}

func (f *forest) findParents() {
	f.parent = make([]int32, len(f.spans))
	for lo, hi := 0, 0; lo < len(f.spans); lo = hi {
		for hi < len(f.spans) && f.spans[hi].Trace == f.spans[lo].Trace {
			hi++
		}
		for i := lo; i < hi; i++ {
			f.parent[i] = f.parentOf(&f.spans[i], lo, hi)
		}
	}
}

// parentOf finds a span's parent in its trace, which ranges from lo up to hi.
func (f *forest) parentOf(s *spans.Span, lo, hi int) int32 {
	if receives(s) { // in Zipkin, a server may share the id of its client
		for i, to := f.find(spans.Ref{Trace: s.Trace, ID: s.ID}, lo, hi); i < to; i++ {
			if sends(&f.spans[i]) {
				return int32(i)
			}
		}
	}
	if s.Parent == 0 || s.Parent == s.ID {
		return noParent
	}
	best, most := int32(missingParent), -1
	for i, to := f.find(spans.Ref{Trace: s.Trace, ID: s.Parent}, lo, hi); i < to; i++ {
		if score := affinity(&f.spans[i], s); score > most || score == most && f.spans[i].Start <= s.Start {
			best, most = int32(i), score
		}
	}
	return best
}

// affinity ranks the spans that share the id of a child's parent.
func affinity(parent, child *spans.Span) (score int) {
	if parent.Service == child.Service {
		score += 4
	}
	if !sends(parent) {
		score += 2
	}
	if parent.Instance == child.Instance {
		score++
	}
	return score
}

func sends(s *spans.Span) bool    { return s.Kind == spans.Client || s.Kind == spans.Producer }
func receives(s *spans.Span) bool { return s.Kind == spans.Server || s.Kind == spans.Consumer }

// listChildren inverts the parent relation, by a counting sort.
func (f *forest) listChildren() {
	f.offsets = make([]int32, len(f.spans)+2)
	for i, p := range f.parent {
		if p >= 0 {
			f.offsets[p+2]++
		} else {
			f.roots = append(f.roots, int32(i))
		}
	}
	for i := 2; i < len(f.offsets); i++ {
		f.offsets[i] += f.offsets[i-1]
	}
	f.siblings = make([]int32, len(f.spans)-len(f.roots))
	for i, p := range f.parent {
		if p >= 0 {
			f.siblings[f.offsets[p+1]] = int32(i)
			f.offsets[p+1]++
		}
	}
}

// checkDepth refuses a tree that is too deep, and counts the spans that descend from no root.
func (f *forest) checkDepth() error {
	reached := 0
	for level, depth := f.roots, 1; len(level) > 0; depth++ {
		if depth > MaxDepth {
			return fmt.Errorf("trace %v is more than %d spans deep, want at most that: remove it from the export", f.spans[level[0]].Trace, MaxDepth)
		}
		reached += len(level)
		var next []int32
		for _, i := range level {
			next = append(next, f.children(i)...)
		}
		level = next
	}
	f.skipped.Add(len(f.spans)-reached, "span", "the parent ids form a cycle")
	return nil
}
