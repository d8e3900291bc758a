package check

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// cutBudget returns a budget from 1 to 64 steps, with most of the weight on the small ones.
func cutBudget(r *rand.Rand) Options { return Options{Budget: 1 + r.Int64N(1<<r.IntN(7))} }

// Brute force or porcupine decides which histories are invalid. The checks that are not listed here do not search.
func TestCutBudgetNeverPassesAnInvalidHistory(t *testing.T) {
	cut := map[string]int{}
	record := func(name string, n int, r Report) {
		require.NotEqual(t, Holds, r.Verdict, "%s, history %d: %v", name, n, r)
		if r.Verdict == Undecided {
			cut[name]++
		}
	}
	inRealTime := func(a, b *Operation) bool { return a.Return < b.Invoke }
	inSession := func(a, b *Operation) bool { return a.Client == b.Client && a.Return < b.Invoke }
	for n := range trials(6000) {
		r := rand.New(rand.NewPCG(uint64(n), 36))
		h := shape{ops: 6 + r.IntN(3), clients: 2 + r.IntN(2), keys: 1, kinds: mixes[n%len(mixes)],
			unknown: 6, repeated: n%3 > 0, mutations: 3 + r.IntN(4)}.random(r)
		if !anyOrder(h, inRealTime) {
			record("linearizable", n, Linearizable(h, cutBudget(r)))
		}
		// Short windows expose the violations in small histories on any budget, so some histories must be longer.
		if n%10 == 0 {
			h := shape{ops: 60, clients: 5, keys: 1, kinds: []Kind{Get, Put, CompareAndSwap}, unknown: 30, repeated: true, mutations: 3}.random(r)
			if !byPorcupine(h) {
				record("linearizable", n, Linearizable(h, cutBudget(r)))
			}
		}
		if !anyOrder(h, inSession) {
			record("sequential", n, Sequential(h, cutBudget(r)))
		}
		for _, c := range []struct {
			model string
			ops   []objectOp
		}{
			{"lock", randomLock(r)},
			{"set", randomSet(r, n%2 == 0)},
			{"counter", randomCounter(r)},
			{"queue", twice(randomQueue(r, 6, 0.2, 0.5))},
		} {
			slices.SortStableFunc(c.ops, byTime)
			if !someOrder(c.model, c.ops, make([]bool, len(c.ops)), nil) {
				record(c.model, n, checkObject(c.model, c.ops, nil, cutBudget(r)))
			}
		}
	}
	t.Logf("undecided: %v", cut)
	require.Len(t, cut, 6, "some check never ran out of budget")
}
