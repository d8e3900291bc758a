package infer

import (
	"cmp"
	"slices"
	"time"
)

// Some tracers, such as OpenTelemetry's SDK for Node.js, round start times down to a whole millisecond. A short call then
// seems to overlap the next one, or to outlast its request. One request cannot tell whether it really did. But the
// rounding errors of two start times cancel on average, so the mean over many requests can.

// tick is the unit to which such tracers round.
const tick = int64(time.Millisecond)

// maxNeighbors is the number of earlier calls that a call is compared with. It keeps the time linear.
const maxNeighbors = 8

// succession is a call to one endpoint and the next call to another. then is nil for the end of the request.
type succession struct{ first, then *Endpoint }

// excesses holds the sum, for each succession, of the overlaps that rounding could explain, minus what is tolerated.
type excesses map[succession]int64

// add counts an overlap, which is negative for a gap.
func (e excesses) add(s succession, overlap, tolerated int64) {
	if -tick <= overlap && overlap <= tick {
		e[s] += overlap - tolerated
	}
}

// explains reports whether an overlap is only an effect of rounding.
func (e excesses) explains(s succession, overlap int64) bool {
	return 0 < overlap && overlap <= tick && e[s] <= 0
}

// undoRounding removes the overlaps that rounded start times have caused in the sample.
func (f *fitter) undoRounding() {
	var rounded []*request
	for _, i := range f.sample {
		r := &f.requests[i]
		if r.start%tick == 0 && !slices.ContainsFunc(f.callsOf(r), func(k call) bool { return k.start%tick != 0 }) {
			rounded = append(rounded, r)
		}
	}
	f.breakTies(rounded)
	seen := excesses{}
	for _, r := range rounded {
		calls := f.callsOf(r)
		for i, k := range calls {
			// Calls that follow each other overlap by nothing on average, and parallel calls by their length.
			for _, before := range calls[max(i-maxNeighbors, 0):i] {
				seen.add(succession{f.callee(before), f.callee(k)}, before.end-k.start, min(before.end-before.start, tick)/2)
			}
			// A required call that is taken for optional hides an outage, so doubt counts as waiting.
			seen.add(succession{first: f.callee(k)}, k.end-r.end(), tick/4)
		}
	}
	for _, r := range rounded {
		f.separate(r, seen)
	}
}

// breakTies sorts the calls that start in the same millisecond in their usual order. If they have none, the
// shortest goes first, since a long call cannot have ended within that millisecond.
func (f *fitter) breakTies(requests []*request) {
	lead := map[succession]int{} // how often a call to first began in an earlier millisecond than a call to then
	for _, r := range requests {
		calls := f.callsOf(r)
		for i, k := range calls {
			for _, before := range calls[max(i-maxNeighbors, 0):i] {
				if before.start < k.start {
					lead[succession{f.callee(before), f.callee(k)}]++
				}
			}
		}
	}
	for _, r := range requests {
		slices.SortStableFunc(f.callsOf(r), func(a, b call) int {
			x, y := f.callee(a), f.callee(b)
			return cmp.Or(cmp.Compare(a.start, b.start), lead[succession{y, x}]-lead[succession{x, y}], cmp.Compare(a.end, b.end))
		})
	}
}

// separate delays each call of a request until the calls that it follows have ended, and marks those that only seem to
// outlast the request.
func (f *fitter) separate(r *request, seen excesses) {
	calls := f.callsOf(r)
	for i := range calls {
		k := &calls[i]
		k.end = max(k.end, k.start+1) // a call whose end is rounded too may have no length left to overlap with
		start := k.start
		for _, before := range calls[max(i-maxNeighbors, 0):i] {
			start = max(start, before.start) // the calls stay sorted
			if seen.explains(succession{f.callee(before), f.callee(*k)}, before.end-k.start) {
				start = max(start, before.end)
			}
		}
		k.end += start - k.start
		k.start = start
		k.awaited = seen.explains(succession{first: f.callee(*k)}, k.end-r.end())
	}
}
