package txn_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// visibilityOracle decides a model by trying every commit order, and for each transaction every set of earlier ones that
// it may see (Cerone, Bernardi and Gotsman, CONCUR 2015). A set is a bit mask of positions in the commit order.
type visibilityOracle struct {
	oracle // for read committed, which all these models include
	model  txn.Model
}

// complete reports whether a commit order can be completed. sees[i] is the set that order[i] sees.
func (o visibilityOracle) complete(order []int, states []store, sees []uint) bool {
	done := true
	for t, op := range o.h {
		if op.Outcome == check.Failed || slices.Contains(order, t) {
			continue
		}
		var seen uint
		if op.Outcome == check.OK {
			done = false
			var ok bool
			if seen, ok = o.smallestView(t, order, sees); !ok || !o.commits(t, order, states) {
				continue
			}
		}
		next, _ := states[len(order)].run(op.Value, o.lists)
		if o.complete(append(order, t), append(states, next), append(sees, seen)) {
			return true
		}
	}
	return done
}

func (o visibilityOracle) stateOf(order []int, set uint) store {
	s := store{}
	for i, u := range order {
		if set&(1<<i) != 0 {
			s, _ = s.run(o.h[u].Value, o.lists)
		}
	}
	return s
}

// smallestView returns the first set that explains the reads of t, and that the model allows.
func (o visibilityOracle) smallestView(t int, order []int, sees []uint) (uint, bool) {
	all := uint(1)<<len(order) - 1
	switch o.model {
	case "monotonic-atomic-view":
		return 0, o.viewGrows(t, order, 0, 0)
	case "cursor-stability":
		return 0, o.updatesAreFresh(t, o.stateOf(order, all))
	}
	for set := range all + 1 {
		if !o.allows(t, order, sees, set) {
			continue
		}
		if _, got := o.stateOf(order, set).run(o.h[t].Value, o.lists); same(got, o.h[t].Result) {
			return set, true
		}
	}
	return 0, false
}

func (o visibilityOracle) allows(t int, order []int, sees []uint, set uint) bool {
	for i, u := range order {
		visible := set&(1<<i) != 0
		switch {
		case o.model == "causal-cerone" && visible && sees[i]&^set != 0,
			o.model == "prefix" && !visible && set>>i != 0,
			o.model == "update-atomic" && !visible && conflict(o.h[t], o.h[u]):
			return false
		}
	}
	return true
}

func conflict(a, b jepsen.Op) bool {
	written, _ := store{}.run(a.Value, false)
	return slices.ContainsFunc(b.Value.([]any), func(e any) bool {
		m := e.([]any)
		return m[0] != "r" && written[m[1]] != nil
	})
}

// viewGrows reports whether the micro-operations of t from the i-th on can each see a superset of what the last saw.
func (o visibilityOracle) viewGrows(t int, order []int, i int, seen uint) bool {
	result := o.h[t].Result.([]any)
	if i == len(result) {
		return true
	}
	m := result[i].([]any)
	if m[0] != "r" {
		return o.viewGrows(t, order, i+1, seen)
	}
	for set := range uint(1) << len(order) {
		for own := 0; own <= i && seen&^set == 0; own++ { // the model does not require reading one's own writes
			s, _ := o.stateOf(order, set).run(result[:own], o.lists)
			if same(s.read(m[1], o.lists), m[2]) {
				return o.viewGrows(t, order, i+1, set) // the first such set is the smallest
			}
		}
	}
	return false
}

// updatesAreFresh reports whether the last read before t's first write to each key returned the latest state.
func (o visibilityOracle) updatesAreFresh(t int, now store) bool {
	stale := map[any]bool{}
	written := map[any]bool{}
	for _, e := range o.h[t].Result.([]any) {
		switch m := e.([]any); {
		case written[m[1]]:
		case m[0] == "r":
			stale[m[1]] = !same(now.read(m[1], o.lists), m[2])
		case stale[m[1]]:
			return false
		default:
			written[m[1]] = true
		}
	}
	return true
}

// patchyHistory returns five concurrent transactions. Each read returns any earlier state of its key, which breaks the
// weak models much more often than a stale snapshot does.
func patchyHistory(r *rand.Rand, lists bool) (h jepsen.History) {
	write := map[bool]string{true: "append", false: "w"}[lists]
	now := store{}
	for i := range 5 {
		var micro []any
		for _, key := range r.Perm(3) {
			values := now[key]
			choice := r.IntN(7)
			if choice < 4 {
				seen := store{key: values[:r.IntN(len(values)+1)]}
				micro = append(micro, []any{"r", key, seen.read(key, lists)})
			}
			if choice == 0 && r.IntN(2) == 0 || choice == 4 || choice == 5 {
				micro = append(micro, []any{write, key, int64(i)})
				now[key] = append(values, int64(i))
			}
		}
		h = append(h, jepsen.Op{Index: i, Process: i, F: "txn", Outcome: check.OK, Value: micro, Result: micro})
	}
	return h
}

// weakHistory returns one of five kinds of random histories.
func weakHistory(seed int) (h jepsen.History, lists bool) {
	r := rand.New(rand.NewPCG(uint64(tier.Offset()+seed), 3))
	lists = seed%5 < 2
	switch seed % 5 {
	case 0, 2:
		return randomHistory(r, lists, false), lists
	case 1, 3:
		return patchyHistory(r, lists), lists
	}
	return blindHistory(r), false
}

func TestWeakModelsAgreeWithBruteForce(t *testing.T) {
	n := tier.Size(100, 3000, 10_000)
	for _, model := range []txn.Model{
		"monotonic-atomic-view", "cursor-stability", txn.ReadAtomic, "causal-cerone", "prefix", "update-atomic",
	} {
		t.Run(string(model), func(t *testing.T) {
			var beyond, undecided int // beyond counts the invalid histories that are read committed
			for seed := range n {
				h, lists := weakHistory(seed)
				o := visibilityOracle{oracle{h: h, lists: lists, level: txn.ReadCommitted}, model}
				valid := o.complete(nil, []store{{}}, nil)
				r := checker(lists)(h, txn.Options{Models: []txn.Model{model}, StartsEmpty: true})
				if !valid && o.extend(nil, []store{{}}) {
					beyond++
				}
				if r.Verdict == check.Undecided && r.Detail == "no transaction committed" {
					undecided++
				} else if r.Verdict == check.Undecided || valid != (r.Verdict == check.Holds) {
					t.Fatalf("seed %d: brute force says valid=%v, got %s\n%s", seed, valid, r.Detail, dump(h))
				}
			}
			t.Logf("%d histories, %d invalid although read committed, %d without a commit", n, beyond, undecided)
			require.Greater(t, beyond, n/50)
		})
	}
}
