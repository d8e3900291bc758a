package check

import (
	"math"
	"slices"

	"lightcone/sim"
)

// initialClient is the pseudo-client that writes initial values before all other operations.
const initialClient = math.MinInt32

// withInitial returns h with a write of value to each key before all other operations.
func withInitial(h History, value string) History {
	if len(h) == 0 {
		return h
	}
	seen, keys := map[string]bool{}, []string{}
	for i := range h {
		if k := h[i].Op.Key; !seen[k] {
			seen[k] = true
			keys = append(keys, k)
		}
	}
	slices.Sort(keys)
	at := h[0].Invoke - 1
	all := make(History, 0, len(keys)+len(h))
	for _, k := range keys {
		all = append(all, Operation{ID: -1, Client: initialClient, Op: Op{Kind: Put, Key: k, Value: value}, Outcome: OK, Invoke: at, Return: at})
	}
	return append(all, h...)
}

// asked returns the number of operations in h, not counting the synthetic writes of initial values.
func (h History) asked() int {
	n := 0
	for n < len(h) && h[n].Client == initialClient {
		n++
	}
	return len(h) - n
}

// maxInitialValues is the maximum number of candidate initial values to try.
const maxInitialValues = 5

// hintAtInitial checks whether the violation in r disappears if keys are assumed to start with some value. If the
// history passes with such a value, hintAtInitial returns the value. If it instead finds another violation that does
// not depend on the initial value, it returns the report for that violation, which is more useful.
func hintAtInitial(h History, r Report, run func(History, Options) Report, o Options) (better Report, value string, holds bool) {
	for _, v := range early(h) {
		if r.Witness != nil && run(withInitial(r.Witness.Ops, v), o).Verdict == Violated {
			continue
		}
		with := run(withInitial(h, v), o)
		if with.Verdict == Holds {
			return r, v, true
		}
		if with.Witness == nil {
			continue
		}
		few := slices.DeleteFunc(slices.Clone(with.Witness.Ops), func(o Operation) bool { return o.Client == initialClient })
		if other := run(few, o); other.Verdict == Violated {
			other.Steps = r.Steps
			return other, "", false
		}
	}
	return r, "", false
}

// early returns candidate initial values. The best candidates come first: values that were read before any operation
// that writes them was invoked. They are followed by values that were read before any write to the key returned.
func early(h History) []string {
	type place struct{ key, value string }
	began, settled := map[place]bool{}, map[string]bool{}
	var sure, perhaps []string
	ends := h.sortedBy(func(o *Operation) sim.Time { return o.Return })
	for i := range h {
		for len(ends) > 0 && h[ends[0]].Return < h[i].Invoke {
			if w := &h[ends[0]]; w.Outcome == OK && !w.harmless() {
				settled[w.Op.Key] = true
			}
			ends = ends[1:]
		}
		o := &h[i]
		value, found := o.Result.Value, o.Outcome == OK && o.Op.Kind == Get && o.Result.Found
		if o.Outcome == OK && o.Op.Kind == CompareAndSwap && o.Result.Swapped {
			value, found = o.Op.Expect, true
		}
		switch {
		case found && !began[place{o.Op.Key, value}] && !slices.Contains(sure, value):
			sure = append(sure, value)
		case found && !settled[o.Op.Key] && !slices.Contains(perhaps, value):
			perhaps = append(perhaps, value)
		}
		if o.Op.Kind.Writes() && o.Outcome != Failed {
			began[place{o.Op.Key, o.Op.Value}] = true
		}
	}
	all := slices.Concat(sure, perhaps)
	return all[:min(len(all), maxInitialValues)]
}
