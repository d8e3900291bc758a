package reliability

import "slices"

// soleFailures tries the failure of one component at a time. It looks only at the blocks above that component.
type soleFailures struct {
	*Diagram
	works   []bool  // by block
	parents [][]int // by block
	blockOf []int   // by component
}

func newSoleFailures(d *Diagram) *soleFailures {
	s := &soleFailures{Diagram: d, works: make([]bool, len(d.blocks)), parents: make([][]int, len(d.blocks))}
	for i, n := range d.blocks {
		if n.op == opPart {
			s.blockOf = append(s.blockOf, i)
		}
		s.works[i] = n.op == opPart || d.blockWorks(i, s.works)
		for _, kid := range d.kids[i] {
			s.parents[kid] = append(s.parents[kid], i)
		}
	}
	return s
}

func (s *soleFailures) systemWorks() bool { return s.works[len(s.works)-1] }

// stopsSystem reports whether the system fails if one component does.
func (s *soleFailures) stopsSystem(part int) bool {
	var flipped, pending []int
	flip := func(block int) {
		s.works[block] = !s.works[block]
		flipped = append(flipped, block)
		for _, p := range s.parents[block] {
			if at, isPending := slices.BinarySearch(pending, p); !isPending {
				pending = slices.Insert(pending, at, p)
			}
		}
	}
	flip(s.blockOf[part])
	for len(pending) > 0 { // in ascending order, so children come before their parents
		block := pending[0]
		pending = pending[1:]
		if s.blockWorks(block, s.works) != s.works[block] {
			flip(block)
		}
	}
	stops := !s.systemWorks()
	for _, block := range flipped {
		s.works[block] = !s.works[block]
	}
	return stops
}
