package explore

import (
	"slices"

	"lightcone/sim"
)

// zone is a set of ways to give times to events, as a difference-bound matrix: entry (i, j) is the least upper bound of time i
// minus time j. Nobody changes a zone that a function has returned.
type zone struct {
	n     int
	bound []int64
}

// The times of a zone.
const (
	origin     = iota // the start of the run
	present           // the latest step
	firstEvent        // the pending events, from here on
)

const (
	unbounded = 1 << 62
	far       = 1 << 59 // no window is longer, so that sums do not overflow
	endOfTime = far / 2 // nine years: no step is later
)

func sum(a, b int64) int64 {
	if a == unbounded || b == unbounded {
		return unbounded
	}
	return a + b
}

func newZone(n int) zone { return zone{n, make([]int64, n*n)} }

func (z zone) row(i int) []int64 { return z.bound[i*z.n : (i+1)*z.n] }

// span returns the first and the last instant of time i; the last may be unbounded.
func (z zone) span(i int) (first, last sim.Time) {
	return sim.Time(-z.row(origin)[i]), sim.Time(z.row(i)[origin])
}

// next returns the part of the zone in which no pending event is before time i; false if there is none. If i is the present,
// time passes until any moment before the next event.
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

// spread tightens all bounds by those of time i.
func (z zone) spread(i int) {
	own := z.row(i)
	for j := range z.n {
		row := z.row(j)
		for k, b := range own {
			row[k] = min(row[k], sum(row[i], b))
		}
	}
}

// with returns the part of the zone in which time i minus time j is at most b. There must be such a part.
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

// at returns the part of the zone in which time i is t, an instant of its span.
func (z zone) at(i int, t sim.Time) zone {
	return z.with(i, origin, int64(t)).with(origin, i, -int64(t))
}

// offset is a time that lies within a window after a time of a zone.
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

// of returns the zone of other times.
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

// covers reports whether z has all of y, as far as the times from the first on go.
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
