package check

import (
	"slices"

	"lightcone/sim"
)

// windows searches short time windows of a long history for a violation; most violations fit in one. If the history is
// linearizable, then so are the operations in any window, given some starting state and treating operations that cross
// the window's edges as having unknown outcomes. A violation in a window therefore proves that the whole history is not
// linearizable.
type windows struct {
	*checker
	ops   []int32
	whole *keySpace
	seen  map[string]sim.Time // time by which each value was certainly written, in the whole history
	spent int64               // steps used; the search stops trying windows once the budget is spent
}

// window is a time interval.
type window struct{ from, to sim.Time }

const (
	narrowest = 16   // operations in the smallest window
	widest    = 1024 // operations in the largest window
	starts    = 256  // maximum number of starting states to try
	perWindow = 20_000
)

func newWindows(j *checker, ops []int32) *windows {
	k, _ := newKeySpace(j.h, ops)
	return &windows{checker: j, ops: k.ops, whole: k, seen: k.sightings()}
}

// find returns a non-linearizable window, and whether it found one.
func (w *windows) find() (window, bool) {
	for size := narrowest; size <= widest; size *= 4 {
		for at := 0; at < len(w.ops); at += size / 2 {
			win := w.at(at, size)
			if w.impossible(win) {
				return w.tighten(win), true
			}
			if at+size >= len(w.ops) {
				break
			}
		}
	}
	return window{}, false
}

// at returns a window that covers the invocations of size operations, starting at index first, plus some time for them
// to return.
func (w *windows) at(first, size int) window {
	last := min(first+size+size/2, len(w.ops)) - 1
	win := window{w.h[w.ops[first]].Invoke, w.h[w.ops[last]].Invoke}
	if last == len(w.ops)-1 {
		win.to = sim.Never
	}
	if first == 0 {
		win.from = beginning
	}
	return win
}

// tighten shrinks a window while it stays non-linearizable, first at its end and then at its start.
func (w *windows) tighten(win window) window {
	var ends, begins []sim.Time
	for _, i := range w.ops {
		o := &w.h[i]
		if o.Return >= win.from && o.Return <= win.to && o.Return != sim.Never {
			ends = append(ends, o.Return)
		}
		if o.Invoke > win.from && o.Invoke <= win.to {
			begins = append(begins, o.Invoke)
		}
	}
	slices.Sort(ends)
	slices.Sort(begins)
	n, _ := slices.BinarySearchFunc(ends, 0, func(t sim.Time, _ int) int {
		if w.impossible(window{win.from, t}) {
			return 1
		}
		return -1
	})
	if n < len(ends) {
		win.to = ends[n]
	}
	n, _ = slices.BinarySearchFunc(begins, 0, func(t sim.Time, _ int) int {
		if t <= win.to && w.impossible(window{t, win.to}) {
			return -1
		}
		return 1
	})
	if n > 0 {
		win.from = begins[n-1]
	}
	return win
}

// impossible reports whether a window is certainly not linearizable from any starting state.
func (w *windows) impossible(win window) bool {
	return w.impossibleWithout(win, nil)
}

// impossibleWithout is like impossible, but ignores the operations in leaveOut.
func (w *windows) impossibleWithout(win window, leaveOut []int32) bool {
	if w.spent > w.budget {
		return false
	}
	part := w.inside(win, leaveOut)
	w.spent += int64(len(part))
	if len(part) == 0 {
		return false
	}
	k, items := w.space(win, part)
	states, ok := w.startsOf(k, win)
	if !ok {
		return false
	}
	for _, s := range states {
		search := newSearch(k, slices.Clone(items), s, perWindow)
		f := search.run()
		w.steps += search.steps
		w.spent += search.steps
		if f != exhausted {
			return false
		}
	}
	return true
}

// inside returns the operations that matter in a window. Operations that cross the window's edges get an unknown outcome, or
// are omitted if they only read. Operations that certainly took effect earlier are omitted too.
func (w *windows) inside(win window, leaveOut []int32) History {
	var part History
	for _, i := range w.ops {
		o := w.h[i]
		straddles := o.Invoke < win.from
		cut := straddles || o.Return > win.to
		if o.Return < win.from || o.Invoke > win.to || cut && o.harmless() || straddles && w.past(&o, win.from) || slices.Contains(leaveOut, i) {
			continue
		}
		o.ID = int(i)
		if cut {
			o.Outcome, o.Result, o.Return = Unknown, Result{}, sim.Never
		}
		if o.Outcome == OK || o.Op.Kind != Get {
			part = append(part, o)
		}
	}
	return part
}

// past reports whether o is a write whose value was observed before t, which proves that it took effect by then.
func (w *windows) past(o *Operation, t sim.Time) bool {
	seen, ok := w.seen[o.Op.Value]
	return ok && o.Op.Kind.Writes() && o.Op.Kind != Delete && seen < t
}

// space returns the state machine for a window's operations, using facts about their values from the whole history.
func (w *windows) space(win window, part History) (*keySpace, []item) {
	all := make([]int32, len(part))
	for i := range all {
		all[i] = int32(i)
	}
	k := newEmptySpace(part, len(all))
	k.since = win.from
	k.read(all)
	k.appends, k.unique, k.code = w.whole.appends, w.whole.unique, w.whole.code
	k.written = w.whole.written
	return k, k.items(k.sightings())
}

// startsOf returns the distinguishable states that the key may have at the start of a window.
func (w *windows) startsOf(k *keySpace, win window) ([]int32, bool) {
	states := []int32{missing, unseen}
	if win.from == beginning {
		return states[:1], true
	}
	if k.appends && !k.unique {
		return nil, false
	}
	var parts []string
	for _, s := range k.observed {
		parts = append(parts[:0], s)
		if k.appends {
			parts, _ = k.code.split(s, parts[:0])
		}
		length := 0
		for _, p := range parts {
			length += len(p)
			if i, ok := w.whole.writers[p]; !ok || w.h[i].Invoke >= win.from && w.whole.written[p] == 1 {
				break
			}
			if state := k.stateOf(s[:length]); !slices.Contains(states, state) {
				states = append(states, state)
			}
		}
		if len(states) > starts {
			return nil, false
		}
	}
	return states, true
}

// evidence returns enough of a window's operations to show the violation, plus the writes of the values that they read.
func (w *windows) evidence(win window) evidence {
	var left []int32
	part := w.inside(win, nil)
	for _, o := range part {
		if i := int32(o.ID); o.harmless() && w.impossibleWithout(win, append(slices.Clone(left), i)) {
			left = append(left, i)
		}
	}
	part = w.inside(win, left)
	k, _ := w.space(win, part)
	e := evidence{by: win.to, since: win.from}
	for _, s := range k.observed {
		parts := []string{s}
		if k.appends && k.unique {
			parts, _ = k.code.split(s, parts[:0])
		}
		for _, p := range parts {
			if i, ok := w.whole.writers[p]; ok {
				e.ops = append(e.ops, i)
			}
		}
	}
	for _, o := range part {
		i := int32(o.ID)
		switch {
		case slices.Contains(e.ops, i):
		case w.h[i].Outcome == Unknown && o.Invoke < win.from:
			e.vain++
		default:
			e.ops = append(e.ops, i)
		}
	}
	e.ops = sorted(e.ops)
	return e
}
