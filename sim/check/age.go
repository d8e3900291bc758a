package check

import "slices"

// age compares two writes to a key to decide which is the older version. It uses the store's version order if Options
// has one, and otherwise causal order and, optionally, real time.
type age struct {
	*causality
	ranks    map[keyValue]int // 1-based rank in Options.Versions, by key and value
	given    bool
	realTime bool
}

// keyValue is a key and one of its values.
type keyValue struct {
	key   int32
	value string
}

func newAge(c *causality, o Options) *age {
	a := &age{causality: c, realTime: o.RealTime, given: o.Versions != nil, ranks: map[keyValue]int{}}
	if a.given {
		for k, key := range c.keys {
			for n, v := range o.Versions(key) {
				a.ranks[keyValue{int32(k), v}] = n + 1
			}
		}
	}
	return a
}

// rank returns the position of write w in the store's version order, or 0 if it is not listed.
func (a *age) rank(w int32) int { return a.ranks[keyValue{a.key[w], a.dataflow.h[w].Op.Value}] }

// older reports whether write v is certainly an older version than write w of the same key. v may be fromStart, which
// stands for the key's initial value.
func (a *age) older(v, w int32) bool {
	if v == w || w < 0 {
		return false
	}
	if v == fromStart {
		return true
	}
	h := a.dataflow.h
	if a.given {
		p, q := a.rank(v), a.rank(w)
		return p > 0 && q > 0 && p < q
	}
	return a.realTime && precedes(&h[v], &h[w]) || a.acyc && a.precedes(a.past, v, w)
}

// basis describes where the version order comes from.
func (a *age) basis() string {
	switch {
	case a.given:
		return "by the store's version order"
	case a.realTime:
		return "by real time and causality"
	}
	return "by causality"
}

// front holds the newest versions of a key that a session has read or written. No version in it is known to be older
// than another.
type front []observation

// observation is a write and the operation through which the session saw it.
type observation struct{ write, by int32 }

// add adds a version to f and drops the versions it supersedes.
func (a *age) add(f front, s observation) front {
	if slices.ContainsFunc(f, func(x observation) bool { return x.write == s.write || a.older(s.write, x.write) }) {
		return f
	}
	return append(slices.DeleteFunc(f, func(x observation) bool { return a.older(x.write, s.write) }), s)
}

// newer returns an observation in f whose version is newer than the given write, if there is one.
func (a *age) newer(f front, than int32) (observation, bool) {
	for _, x := range f {
		if a.older(than, x.write) {
			return x, true
		}
	}
	return observation{}, false
}
