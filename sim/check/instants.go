package check

import (
	"cmp"
	"slices"

	"lightcone/sim"
)

// instants holds the sorted invocation and response times of a few operations. A diagram spaces them evenly, so that it
// stays readable no matter how long the run was.
type instants []sim.Time

func moments(h History) instants {
	var t instants
	for i := range h {
		t = append(t, h[i].Invoke)
		if h[i].Return != sim.Never {
			t = append(t, h[i].Return)
		}
	}
	slices.Sort(t)
	return slices.Compact(t)
}

// rank returns the number of instants before t.
func (m instants) rank(t sim.Time) int {
	n, _ := slices.BinarySearch(m, t)
	return n
}

func compareTime(a, b sim.Time) int { return cmp.Compare(a, b) }
