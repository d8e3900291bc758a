package primarybackup

import "slices"

// byPosition maps log positions to values. Nearly every index only ever has an entry of one view, and indexes come in order,
// so a slice holds most values. The zero byPosition is empty.
type byPosition[V any] struct {
	first  []positioned[V] // by index: the value of the first view that had one
	others map[Position]V
}

type positioned[V any] struct {
	view  Number
	value V
	isSet bool
}

// maxIndexGap limits how far one position extends the slice, since the checks may start in the middle of a long log.
const maxIndexGap = 1024

// get returns the value at a position.
func (m *byPosition[V]) get(at Position) (value V, ok bool) {
	if at.Index < uint64(len(m.first)) {
		if p := &m.first[at.Index]; p.isSet && p.view == at.View {
			return p.value, true
		}
	}
	value, ok = m.others[at]
	return value, ok
}

// set sets the value at a position.
func (m *byPosition[V]) set(at Position, value V) {
	if at.Index < uint64(len(m.first))+maxIndexGap {
		if at.Index >= uint64(cap(m.first)) {
			m.first = slices.Grow(m.first, int(at.Index)+1) // append would grow a long slice by only a quarter
		}
		for uint64(len(m.first)) <= at.Index {
			m.first = append(m.first, positioned[V]{})
		}
		if p := &m.first[at.Index]; !p.isSet || p.view == at.View {
			*p = positioned[V]{at.View, value, true}
			return
		}
	}
	if m.others == nil {
		m.others = map[Position]V{}
	}
	m.others[at] = value
}
