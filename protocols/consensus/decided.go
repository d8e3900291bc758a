package consensus

import "slices"

// decided is the log as far as it is decided: the ghost variable of proofs. Forgetting nothing, it knows of a place what
// any server ever claimed of it, or a quorum ever held.
type decided struct {
	entries []decision // of places 1, 2, ...
}

// decision is an entry that was decided in the term by, or before. The zero Entry is of a place that was never seen,
// because it was in a snapshot when somebody first looked.
type decision struct {
	Entry
	by Term
}

func (d *decided) last() Index { return Index(len(d.entries)) }

func (d *decided) at(i Index) *decision { return &d.entries[i-1] }

// extend takes all up to a place as decided, as it stands in the log of n, and reports whether that was news.
func (d *decided) extend(n *server, to Index, by Term) bool {
	return int(to) > len(d.entries) && d.add(n, to, by)
}

// add is the part of extend that few calls need.
func (d *decided) add(n *server, to Index, by Term) bool {
	to = min(to, n.last)
	if to <= d.last() {
		return false
	}
	if int(to) > cap(d.entries) {
		d.entries = slices.Grow(d.entries, int(to))
	}
	for i := d.last() + 1; i <= to; i++ {
		e := decision{by: by}
		if i >= n.first {
			e.Entry = n.entry(i)
		}
		d.entries = append(d.entries, e)
	}
	return true
}

// held returns up to where the log of n says what is decided, but no further than a place up to, with known a place up
// to which it did when last looked at. Of what it has in a snapshot it holds everything.
func (d *decided) held(n *server, known, to Index) Index {
	to = min(to, d.last())
	i := min(known, to)
	for i >= n.first && !d.at(i).admits(n.entry(i)) {
		i--
	}
	if i == to {
		return i
	}
	return d.agrees(n, i+1, to)
}

// agrees returns the place before the first, from one place to another, at which n has another entry than the decided
// one; to if there is none.
func (d *decided) agrees(n *server, from, to Index) Index {
	for i := max(from, n.first); i <= to; i++ {
		if !d.at(i).admits(n.entry(i)) {
			return i - 1
		}
	}
	return to
}

// admits reports whether an entry can be the decided one.
func (d *decision) admits(e Entry) bool { return d.Entry == e || d.Term == 0 }
