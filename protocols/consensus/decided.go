package consensus

import "slices"

// decided is the decided prefix of the log, like the ghost variable in a proof. It never forgets: it has every entry
// that any server ever claimed was committed or that a quorum ever held.
type decided struct {
	entries []decision // for indexes 1, 2, ...
}

// decision is a decided entry. Its field by is the latest term in which it can have been decided. The zero Entry stands
// for an entry that was already in a snapshot when it was first observed.
type decision struct {
	Entry
	by Term
}

func (d *decided) last() Index { return Index(len(d.entries)) }

func (d *decided) at(i Index) *decision { return &d.entries[i-1] }

// extend marks the entries of n's log up to index to as decided, and reports whether any were new.
func (d *decided) extend(n *server, to Index, by Term) bool {
	return int(to) > len(d.entries) && d.add(n, to, by)
}

// add is the slow path of extend.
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

// held returns the index, at most to, up to which n's log matches the decided log. known is the result of the previous
// check. Entries in n's snapshot count as matching.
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

// agrees returns the index just before the first mismatch between n's log and the decided log in the range from..to, or
// to if there is none.
func (d *decided) agrees(n *server, from, to Index) Index {
	for i := max(from, n.first); i <= to; i++ {
		if !d.at(i).admits(n.entry(i)) {
			return i - 1
		}
	}
	return to
}

// admits reports whether e could be the decided entry.
func (d *decision) admits(e Entry) bool { return d.Entry == e || d.Term == 0 }
