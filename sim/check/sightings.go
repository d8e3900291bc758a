package check

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// sightings maps each value that is known to have been written to the latest time at which its write can have taken effect.
func (k *keySpace) sightings() map[string]sim.Time {
	e := eye{k: k, seen: make(map[string]sim.Time, len(k.observed))}
	reads := slices.Clone(k.ops)
	slices.SortStableFunc(reads, func(a, b int32) int { return compareTime(k.h[a].Return, k.h[b].Return) })
	for again := true; again; {
		e.news = false
		for _, i := range reads {
			switch o := &k.h[i]; {
			case o.Op.Kind == Get && o.Result.Found:
				e.see(o.Result.Value, o.Return)
			case o.Op.Kind == CompareAndSwap && (o.Outcome == Unknown || o.Result.Swapped):
				by := o.Return
				if t, ok := e.seen[o.Op.Value]; ok {
					by = min(by, t)
				}
				if by != sim.Never {
					e.see(o.Op.Expect, by)
				}
			}
		}
		again = e.news && k.unknownSwaps()
	}
	return e.seen
}

// eye records the first time at which each written value appears in a result.
type eye struct {
	k     *keySpace
	seen  map[string]sim.Time
	last  string // the last result that was split successfully
	parts []string
	news  bool
}

// see records that the written values that make up s, a value read or expected, were visible by time t.
func (e *eye) see(s string, t sim.Time) {
	e.parts = e.parts[:0]
	switch {
	case !e.k.appends:
		e.parts = append(e.parts, s)
	case e.k.unique:
		e.takeApart(s)
	}
	for _, p := range e.parts {
		if was, ok := e.seen[p]; e.k.written[p] == 1 && (!ok || t < was) {
			e.seen[p], e.news = t, true
		}
	}
}

// takeApart splits the value s into the appended values that it consists of. If s extends the previous value, only the
// new suffix is split.
func (e *eye) takeApart(s string) {
	if rest, ok := strings.CutPrefix(s, e.last); ok && e.last != "" {
		e.parts, ok = e.k.code.split(rest, e.parts[:0])
		if ok {
			e.last = s
			return
		}
	}
	var ok bool
	e.parts, ok = e.k.code.split(s, e.parts[:0])
	if ok {
		e.last = s
	}
}

// unknownSwaps reports whether any compare-and-swap has an unknown outcome. Observing its new value proves that its
// expected value was written too, so the caller must iterate to a fixed point.
func (k *keySpace) unknownSwaps() bool {
	return slices.ContainsFunc(k.ops, func(i int32) bool {
		return k.h[i].Op.Kind == CompareAndSwap && k.h[i].Outcome == Unknown
	})
}
