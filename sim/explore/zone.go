package explore

import (
	"slices"

	"lightcone/sim"
)

// zone is a set of possible event timings, stored as a difference-bound matrix: entry (i, j) is the least upper bound
// on time i minus time j. A zone is immutable once a function has returned it.
type zone struct {
	n     int
	bound []int64
}

// The indexes of the times in a zone.
const (
	origin     = iota // the start of the run
	present           // the latest step
	firstEvent        // the first of the pending events
)

const (
	unbounded = 1 << 62
	far       = 1 << 59 // the longest window, chosen so that sums do not overflow
	endOfTime = far / 2 // nine years, the latest possible step
)

func sum(a, b int64) int64 {
	if a == unbounded || b == unbounded {
		return unbounded
	}
	return a + b
}

func newZone(n int) zone { return zone{n, make([]int64, n*n)} }

func (z zone) row(i int) []int64 { return z.bound[i*z.n : (i+1)*z.n] }

// span returns the earliest and latest values of time i. The latest may be unbounded.
func (z zone) span(i int) (first, last sim.Time) {
	return sim.Time(-z.row(origin)[i]), sim.Time(z.row(i)[origin])
}

// next returns the subset of the timings in z in which no pending event precedes time i, or false if there are none. If
// i is present, time may advance to any moment before the next event.
func (z zone) next(i int) (zone, bool) {
	for j := firstEvent; j < z.n; j++ {
		if z.row(j)[i] < 0 {
			return zone{}, false
		}
	}
	z.bound = slices.Clone(z.bound)
	own := z.row(i)
	for k := range own {
		if i == present && k != i {
			own[k] = unbounded
		}
		for j := firstEvent; j < z.n; j++ {
			own[k] = min(own[k], z.row(j)[k])
		}
	}
	z.spread(i)
	return z, true
}

// spread restores the matrix to canonical form after the bounds of time i have changed, by tightening every bound along
// paths through i.
func (z zone) spread(i int) {
	own := z.row(i)
	for j := range z.n {
		row := z.row(j)
		for k, b := range own {
			row[k] = min(row[k], sum(row[i], b))
		}
	}
}

// with returns the part of the zone in which time i minus time j is at most b. That part must not be empty.
func (z zone) with(i, j int, b int64) zone {
	if z.row(i)[j] <= b {
		return z
	}
	z.bound = slices.Clone(z.bound)
	own := z.row(i)
	for k, c := range z.row(j) {
		own[k] = min(own[k], sum(b, c))
	}
	z.spread(i)
	return z
}

// at returns the part of the zone in which time i equals t, which must be within its span.
func (z zone) at(i int, t sim.Time) zone {
	return z.with(i, origin, int64(t)).with(origin, i, -int64(t))
}

// offset is a time that lies within a window after one of a zone's times.
type offset struct {
	from     int
	min, max int64
}

func after(from int, w Window) offset {
	if w.Max > far {
		return offset{from, int64(min(w.Min, far)), unbounded}
	}
	return offset{from, int64(w.Min), int64(w.Max)}
}

// of returns the zone for a new list of times, given as offsets from the times of z.
func (z zone) of(times []offset) zone {
	y := newZone(len(times))
	for i, a := range times {
		old, row := z.row(a.from), y.row(i)
		for j, b := range times {
			row[j] = sum(sum(old[b.from], a.max), -b.min)
		}
		row[i] = 0
	}
	return y
}

// covers reports whether z contains y, considering only the times from index first on.
func (z zone) covers(y zone, first int) bool {
	if z.n != y.n {
		return false
	}
	for i := first; i < z.n; i++ {
		other := y.row(i)[first:]
		for j, b := range z.row(i)[first:] {
			if b < other[j] {
				return false
			}
		}
	}
	return true
}
