package kv

// parts is a list that grows for as long as a run lasts. It never moves what it has, which a slice does again and again.
type parts[T any] struct {
	all    [][]T
	length int
}

// partSize is how many elements each part has but the last.
const partSize = 128

// at returns the element at an index.
func (p *parts[T]) at(i int) *T { return &p.all[i/partSize][i%partSize] }

// add appends an element. The first part grows as a slice does, since most runs are short.
func (p *parts[T]) add(x T) {
	last := p.length / partSize
	if last == len(p.all) {
		size := partSize
		if last == 0 {
			size = 0
		}
		p.all = append(p.all, make([]T, 0, size))
	}
	p.all[last] = append(p.all[last], x)
	p.length++
}
