package check

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// The search represents each value of a key as a numbered state, and two states are special. missing means that the key
// has no value. unseen stands for any value that no operation returned or expected; such values are interchangeable.
const (
	missing int32 = iota
	unseen
	firstValue
)

// act is an operation on a key, with its values replaced by the state numbers that the linearizability search uses.
type act struct {
	kind   Kind
	fails  bool  // a compare-and-swap that did not swap, or a delete that found nothing
	shows  bool  // Append: some result contains its value
	expect int32 // Get: the state returned; CompareAndSwap: the state expected
	value  int32 // Put, CompareAndSwap: the new state; Append: the new state if the key was missing
}

// keySpace is the state machine of one key for the linearizability search. It also holds facts about the key's history
// that the search uses for pruning.
type keySpace struct {
	h    History
	ops  []int32
	acts []act   // indexed by item
	from []int32 // each search item's index in the history

	number   map[string]int32 // state numbers, except for missing and unseen
	text     []string
	observed []string // sorted results and expectations; no other values matter
	appends  bool     // some operation appends
	deletes  bool     // some operation deletes
	covers   bool     // some operation overwrites the value regardless of the old one
	presence bool     // some result depends on the value without returning it, as a failed CAS does
	absence  bool     // some result shows that the key was missing
	writers  map[string]int32
	written  map[string]int // number of operations that write each value
	code     *code
	unique   bool // each written value identifies its write
	joined   map[joint]int32

	since sim.Time // operations invoked earlier may have taken effect before the search starts; beginning for a whole history
}

// joint is the key for caching the result of appending: the state before the append, and the append operation.
type joint struct{ state, op int32 }

// newKeySpace analyzes one key's operations and returns the key's state machine and the operations to linearize.
func newKeySpace(h History, ops []int32) (*keySpace, []item) {
	k := newEmptySpace(h, len(ops))
	k.read(ops)
	k.decode()
	return k, k.items(k.sightings())
}

// newEmptySpace returns an empty keySpace with capacity for ops operations, assuming that about half are writes.
func newEmptySpace(h History, ops int) *keySpace {
	return &keySpace{h: h, since: beginning, number: make(map[string]int32, ops/3), text: []string{"", ""},
		writers: make(map[string]int32, ops/2), written: make(map[string]int, ops/2), joined: map[joint]int32{}}
}

// read adds all operations that may have had an effect or a result.
func (k *keySpace) read(ops []int32) {
	k.ops, k.observed = slices.Grow(k.ops, len(ops)), slices.Grow(k.observed, len(ops)/2)
	for _, i := range ops {
		if o := &k.h[i]; o.Outcome == OK || o.Outcome == Unknown && o.Op.Kind != Get {
			k.ops = append(k.ops, i)
			k.look(i, o)
		}
	}
	slices.Sort(k.observed)
	k.observed = slices.Compact(k.observed)
}

// look records what an operation observes and writes.
func (k *keySpace) look(i int32, o *Operation) {
	ok := o.Outcome == OK
	switch o.Op.Kind {
	case Get:
		if o.Result.Found {
			k.observed = append(k.observed, o.Result.Value)
		} else {
			k.absence = true
		}
		return
	case CompareAndSwap:
		k.observed = append(k.observed, o.Op.Expect)
		if ok && !o.Result.Swapped {
			k.presence, k.absence = true, true
			return
		}
	case Append:
		k.appends = true
	case Put:
		k.covers = true
	case Delete:
		k.deletes = k.deletes || !ok || o.Result.Found
		if ok {
			k.presence = k.presence || o.Result.Found
			k.absence = k.absence || !o.Result.Found
		}
		return
	}
	k.writers[o.Op.Value] = i
	k.written[o.Op.Value]++
}

// decode sets k.unique, which says whether a value that was read can be traced to the writes that produced it. With
// appends, the written values must be distinct and their concatenations must split unambiguously.
func (k *keySpace) decode() {
	k.unique = true
	if !k.appends {
		return
	}
	values := make([]string, 0, len(k.written))
	for v, n := range k.written { //det:ok sorted below
		k.unique = k.unique && n == 1
		values = append(values, v)
	}
	slices.Sort(values)
	var ok bool
	k.code, ok = newCode(k.writers, values)
	k.unique = k.unique && ok
}

// accounted reports whether every value that was read can be explained by the values written.
func (k *keySpace) accounted() bool {
	w := written{values: k.writers}
	if k.appends && k.unique {
		w.code = k.code
	}
	return !slices.ContainsFunc(k.ops, func(i int32) bool {
		o := &k.h[i]
		return o.Op.Kind == Get && o.Result.Found && !w.possible(o.Result.Value)
	})
}

// items converts the key's operations to the form that the linearizability search uses. It omits operations with an
// unknown outcome that cannot have affected any result.
func (k *keySpace) items(seen map[string]sim.Time) []item {
	items := make([]item, 0, len(k.ops))
	k.acts, k.from = slices.Grow(k.acts, len(k.ops)), slices.Grow(k.from, len(k.ops))
	twins := map[act]int32{}
	for _, i := range k.ops {
		o := &k.h[i]
		a := k.act(o)
		it := item{call: o.Invoke, ret: o.Return, op: int32(len(items)), twin: noOp, wants: noOp}
		if o.Outcome == Unknown {
			by, sure := seen[o.Op.Value]
			switch {
			case sure && o.Op.Kind != Delete && o.Invoke >= k.since:
				it.ret = max(by, o.Invoke)
			case k.unnoticed(o, seen):
				continue
			default:
				it.open = true
			}
		}
		if _, ok := seen[o.Op.Value]; ok && a.kind == Append {
			a.shows = true
		}
		k.describe(&it, a)
		if it.open && a.kind != Append {
			if t, ok := twins[a]; ok && items[t].call <= it.call {
				it.twin = t
			}
			twins[a] = int32(len(items))
		}
		items, k.acts, k.from = append(items, it), append(k.acts, a), append(k.from, i)
	}
	return items
}

// act returns o with its values replaced by state numbers.
func (k *keySpace) act(o *Operation) act {
	a := act{kind: o.Op.Kind}
	switch a.kind {
	case Get:
		a.expect = missing
		if o.Result.Found {
			a.expect = k.stateOf(o.Result.Value)
		}
	case Put, Append:
		a.value = k.stateOf(o.Op.Value)
	case CompareAndSwap:
		a.expect, a.value = k.stateOf(o.Op.Expect), k.stateOf(o.Op.Value)
		a.fails = o.Outcome == OK && !o.Result.Swapped
	case Delete:
		a.fails = o.Outcome == OK && !o.Result.Found
	}
	return a
}

// describe sets the item's flags that the search uses for pruning.
func (k *keySpace) describe(it *item, a act) {
	switch a.kind {
	case Get:
		it.pure, it.wants = true, a.expect
	case Put:
		it.covers = true
		it.blind = a.value == unseen && !k.presence
	case Append:
		it.blind = k.unique && !a.shows && !k.presence
	case CompareAndSwap:
		it.pure = a.fails
		if !a.fails {
			it.wants = a.expect
		}
	case Delete:
		it.pure = a.fails
		if a.fails {
			it.wants = missing
		}
	}
}

// unnoticed reports whether a write with an unknown outcome cannot have affected any result. Two conditions must hold: no
// result contains the written value, and no result depends on the key's value without revealing it, as a failed
// compare-and-swap does. For a delete, no result may show that the key is missing.
func (k *keySpace) unnoticed(o *Operation, seen map[string]sim.Time) bool {
	if o.Op.Kind == Delete {
		return !k.absence && !k.presence && !k.appends
	}
	if k.presence {
		return false
	}
	if k.appends {
		_, noticed := seen[o.Op.Value]
		return k.unique && !noticed
	}
	return k.stateOf(o.Op.Value) == unseen
}

// stateOf returns the state in which the key has value s.
func (k *keySpace) stateOf(s string) int32 {
	if n, ok := k.number[s]; ok {
		return n
	}
	at, exact := slices.BinarySearch(k.observed, s)
	matters := exact || k.appends && at < len(k.observed) && strings.HasPrefix(k.observed[at], s)
	if !matters {
		return unseen
	}
	n := int32(len(k.text))
	k.number[s] = n
	k.text = append(k.text, s)
	return n
}

// step applies operation op to a state. It returns the next state, and whether the operation's result is legal there.
func (k *keySpace) step(state, op int32) (int32, bool) {
	switch a := &k.acts[op]; a.kind {
	case Get:
		return state, state == a.expect
	case Put:
		return a.value, true
	case Append:
		next := k.join(state, op, a)
		return next, next != unseen || !a.shows
	case CompareAndSwap:
		if a.fails {
			return state, state != a.expect
		}
		return a.value, state == a.expect
	default:
		if a.fails {
			return state, state == missing
		}
		return missing, state != missing
	}
}

// join returns the state after an append.
func (k *keySpace) join(state, op int32, a *act) int32 {
	switch state {
	case missing:
		return a.value
	case unseen:
		return unseen
	}
	n, ok := k.joined[joint{state, op}]
	if !ok {
		n = k.stateOf(k.text[state] + k.h[k.from[op]].Op.Value)
		k.joined[joint{state, op}] = n
	}
	return n
}

// once reports whether the key can never return to a state after leaving it. That holds for a value that only one
// operation writes, because each operation takes effect at most once.
func (k *keySpace) once(state int32) bool {
	switch {
	case state == missing:
		return !k.deletes
	case state == unseen || k.since > beginning && k.early(state):
		return false
	case k.appends:
		return k.unique
	}
	return k.written[k.text[state]] <= 1
}

// early reports whether any part of a state's value was written by an operation that may have taken effect before the
// search starts. Such a state may be the initial state and also recur later.
func (k *keySpace) early(state int32) bool {
	parts := []string{k.text[state]}
	if k.appends && k.unique {
		parts, _ = k.code.split(k.text[state], parts[:0])
	}
	return slices.ContainsFunc(parts, func(p string) bool {
		i, ok := k.writers[p]
		return ok && k.h[i].Invoke < k.since
	})
}

// trap reports whether a state is a dead end. If appends are the only writes, a value that is not a prefix of any
// observed value can never grow into one.
func (k *keySpace) trap(state int32) bool { return state == unseen && !k.covers && !k.deletes }
