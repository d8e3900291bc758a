package check

import (
	"fmt"
	"slices"
	"sort"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// effectsOnce checks that no append took effect twice and that no acknowledged append was lost. It uses the results of
// reads and the final states in Options.Replicas.
//
// The values appended to a key must be distinct and separable once concatenated: all must start, or all end, with a
// delimiter byte that occurs nowhere else in them. If a key is also written in other ways, the check allows for appends
// that were overwritten.
//
// If replicas may lag (Options.Unsettled), an append that a replica lacks counts as lost only if the replica has a
// later append, invoked after the missing one was acknowledged. If no replica has the append, the verdict is undecided.
func effectsOnce(h History, o Options) Report {
	r := Report{Name: "effects-once"}
	if err := h.Validate(); err != nil {
		r.Detail = "invalid history: " + oneLine(err)
		return r
	}
	p := partition(h)
	appends, unseen, skipped := 0, 0, []string(nil)
	for n := range p.keys {
		a, ok := newAppended(h, p.of(n))
		if a == nil {
			continue
		}
		if !ok {
			skipped = append(skipped, p.keys[n])
			continue
		}
		appends += len(a.appends)
		if c := a.look(p.keys[n], o); c != nil {
			return r.violated(h, *c)
		}
		unseen += a.unseen(p.keys[n], o)
	}
	if len(skipped) > 0 {
		r.Detail = fmt.Sprintf("the values appended to key %s (%s) cannot be told apart", word(skipped[0]), prose.Count(len(skipped), "such key"))
		return r
	}
	r.Verdict = Holds
	r.Detail = fmt.Sprintf("%s took effect at most once, and no acknowledged one was lost", prose.Count(appends, "append"))
	if unseen > 0 {
		r.Verdict = Undecided
		r.Detail = fmt.Sprintf("%s took effect at most once, but %d acknowledged ones are on no reachable replica, and may be lost: %s",
			prose.Count(appends, "append"), unseen, o.Unsettled)
	}
	return r
}

// appended holds the appends to one key.
type appended struct {
	h       History
	ops     []int32
	appends []int32
	covers  []int32    // operations that may have overwritten the value, in invocation order
	latest  []sim.Time // latest[i] is the last response among covers[:i+1]
	acked   []sim.Time // sorted acknowledgment times of the appends
	invoked []int32    // the acknowledged appends, in invocation order
	code    *code
}

// newAppended returns nil if the key has no appends, and false if the appended values cannot be separated.
func newAppended(h History, ops []int32) (*appended, bool) {
	a := &appended{h: h, ops: ops}
	writer := map[string]int32{}
	different := true
	for _, i := range ops {
		o := &h[i]
		switch {
		case o.Outcome == Failed || o.Op.Kind == Get || o.swapFailed():
			continue
		case o.Op.Kind == Append:
			a.appends = append(a.appends, i)
		default:
			a.covers = append(a.covers, i)
			last := o.Return
			if n := len(a.latest); n > 0 {
				last = max(last, a.latest[n-1])
			}
			a.latest = append(a.latest, last)
		}
		if o.Op.Kind != Delete {
			_, twice := writer[o.Op.Value]
			different = different && !twice
			writer[o.Op.Value] = i
		}
	}
	if len(a.appends) == 0 {
		return nil, true
	}
	for _, i := range a.appends {
		if h[i].Outcome == OK {
			a.acked = append(a.acked, h[i].Return)
			a.invoked = append(a.invoked, i)
		}
	}
	slices.Sort(a.acked)
	sort.SliceStable(a.invoked, func(i, j int) bool { return h[a.invoked[i]].Invoke < h[a.invoked[j]].Invoke })
	values := make([]string, 0, len(writer))
	for v := range writer { //det:ok sorted below
		values = append(values, v)
	}
	slices.Sort(values)
	var ok bool
	a.code, ok = newCode(writer, values)
	return a, ok && different
}

// look checks every read of the key and its final value on each replica, and returns the first violation.
func (a *appended) look(key string, options Options) *violation {
	var last readInputs
	for _, i := range a.ops {
		o := &a.h[i]
		if o.Outcome != OK || o.Op.Kind != Get {
			continue
		}
		now := readInputs{o.Result.Value, a.due(o.Invoke), a.covering(i)}
		if now == last {
			continue
		}
		last = now
		who := fmt.Sprintf("%s read %s = %s at %s", clientName(o.Client), word(key), o.Result.read(), when(o))
		if c := a.checkRead(o.Result.Value, who, i, o.Invoke); c != nil {
			return c
		}
	}
	for _, r := range options.Replicas {
		v, ok := r.State[key]
		who := fmt.Sprintf("%s ends with %s = %s", r.Name, word(key), Result{Value: v, Found: ok}.read())
		if c := a.checkRead(v, who, noOp, a.reach(v, options)); c != nil {
			return c
		}
	}
	return nil
}

// reach returns a cutoff time: a replica's final value must contain every append that was acknowledged before it. Normally
// the cutoff is sim.Never, which requires all acknowledged appends. For a replica that may lag, the cutoff is the invocation
// time of the latest append that it holds. If such a replica also has no log that orders its writes, no append is required.
func (a *appended) reach(value string, o Options) sim.Time {
	switch {
	case o.Unsettled == "":
		return sim.Never
	case o.Places == nil:
		return beginning
	}
	latest := beginning
	parts, _ := a.code.split(value, nil)
	for _, p := range parts {
		latest = max(latest, a.h[a.code.values[p]].Invoke)
	}
	return latest
}

// unseen counts the acknowledged appends that are on no replica, when replicas may lag.
func (a *appended) unseen(key string, o Options) int {
	if o.Unsettled == "" || len(o.Replicas) == 0 {
		return 0
	}
	there := map[string]bool{}
	for _, r := range o.Replicas {
		parts, _ := a.code.split(r.State[key], nil)
		for _, p := range parts {
			there[p] = true
		}
	}
	n := 0
	for _, i := range a.appends {
		if w := &a.h[i]; w.Outcome == OK && !there[w.Op.Value] && !a.covered(w, noOp) {
			n++
		}
	}
	return n
}

// readInputs holds everything that determines whether a read of an appended key is valid, so that consecutive identical
// reads are checked only once. The zero value describes a valid read.
type readInputs struct {
	value         string
	due, covering int
}

// checkRead checks a value returned by a read, or a final value if read is noOp. The value must contain every append
// acknowledged before due.
func (a *appended) checkRead(value, who string, read int32, due sim.Time) *violation {
	parts, ok := a.code.split(value, nil)
	if !ok {
		return &violation{with(read), who + ", which does not consist of written values"}
	}
	there, known := map[string]bool{}, 0
	for _, p := range parts {
		w := a.code.values[p]
		if o := &a.h[w]; o.Op.Kind == Append && o.Outcome == OK && o.Return < due {
			known++
		}
		if there[p] {
			return &violation{with(w, read), fmt.Sprintf("%s: what %s wrote as %q took effect twice", who, clientName(a.h[w].Client), p)}
		}
		there[p] = true
	}
	if known == a.due(due) {
		return nil
	}
	for _, i := range a.uncovered(read, due) {
		o := &a.h[i]
		if there[o.Op.Value] || o.Return >= due {
			continue
		}
		return &violation{with(i, read), fmt.Sprintf("%s, without %q, which was acknowledged to %s at %v: it is lost", who, o.Op.Value, clientName(o.Client), o.Return)}
	}
	return nil
}

// uncovered returns the acknowledged appends that were invoked before due, and that nothing can have overwritten before a
// read. Looking at all appends for every read would take quadratic time.
func (a *appended) uncovered(read int32, due sim.Time) []int32 {
	to := sort.Search(len(a.invoked), func(i int) bool { return a.h[a.invoked[i]].Invoke >= due })
	from := sort.Search(to, func(i int) bool { return !a.covered(&a.h[a.invoked[i]], read) })
	return a.invoked[from:to]
}

// due returns the number of appends acknowledged before the given time.
func (a *appended) due(before sim.Time) int {
	n, _ := slices.BinarySearch(a.acked, before)
	return n
}

// covering returns the number of operations that may have overwritten the value before a read.
func (a *appended) covering(read int32) int {
	if read == noOp {
		return len(a.covers)
	}
	n, _ := slices.BinarySearchFunc(a.covers, a.h[read].Return, func(c int32, t sim.Time) int {
		if a.h[c].Invoke <= t {
			return -1
		}
		return 1
	})
	return n
}

// covered reports whether an append may have been overwritten before a read.
func (a *appended) covered(o *Operation, read int32) bool {
	n := a.covering(read)
	return n > 0 && a.latest[n-1] >= o.Invoke
}

// with returns ops sorted and without noOp.
func with(ops ...int32) []int32 {
	return sorted(slices.DeleteFunc(ops, func(i int32) bool { return i == noOp }))
}
