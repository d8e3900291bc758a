package spell

import (
	"slices"
	"strconv"
)

// Range is an inclusive range of integers.
type Range struct{ First, Last uint64 }

// Text returns First and Last joined by sep, or a single number if they are equal.
func (r Range) Text(sep string) string {
	text := strconv.FormatUint(r.First, 10)
	if r.Last > r.First {
		text += sep + strconv.FormatUint(r.Last, 10)
	}
	return text
}

// String formats the range in the syntax used for seeds: "1..40" or "42".
func (r Range) String() string { return r.Text("..") }

// Ranges is a set of integers, stored as ascending, nonadjacent ranges.
type Ranges []Range

// Add adds a number that is not in the set yet. It is fastest if the numbers come in roughly ascending order.
func (s *Ranges) Add(n uint64) {
	list, i := *s, len(*s)
	for i > 0 && list[i-1].First > n {
		i--
	}
	list = slices.Insert(list, i, Range{n, n})
	for _, k := range [...]int{i + 1, i} {
		if k > 0 && k < len(list) && list[k-1].Last+1 == list[k].First {
			list[k-1].Last = list[k].Last
			list = slices.Delete(list, k, k+1)
		}
	}
	*s = list
}
