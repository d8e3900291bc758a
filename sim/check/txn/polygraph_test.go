package txn_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// parallelSnapshot reports whether a commit order of a blind history can be completed under parallel snapshot isolation
// (Cerone, Bernardi and Gotsman, CONCUR 2015): visibility is transitive, the writers of a key see the earlier writers,
// and a read returns the last write that it sees. Bit u of sees[t] says that t sees u.
func parallelSnapshot(h jepsen.History, order []int, sees [6]uint) bool {
	for t := range h {
		if slices.Contains(order, t) {
			continue
		}
		micro := h[t].Result.([]any)
		eachWriter := func(m []any, visit func(u int, value any)) {
			for _, u := range order {
				for _, e := range h[u].Result.([]any) {
					if w := e.([]any); w[0] == "w" && w[1] == m[1] {
						visit(u, w[2])
					}
				}
			}
		}
		sees[t] = 0
		for _, e := range micro {
			eachWriter(e.([]any), func(u int, value any) {
				if m := e.([]any); m[0] == "w" || m[2] == value {
					sees[t] |= 1<<u | sees[u]
				}
			})
		}
		wrong := slices.ContainsFunc(micro, func(e any) bool {
			var last any
			eachWriter(e.([]any), func(u int, value any) {
				if sees[t]&(1<<u) != 0 {
					last = value
				}
			})
			return e.([]any)[0] == "r" && e.([]any)[2] != last
		})
		if !wrong && parallelSnapshot(h, append(order, t), sees) {
			return true
		}
	}
	return len(order) == len(h)
}

func TestParallelSnapshotIsolationAgreesWithBruteForce(t *testing.T) {
	n, invalid := tier.Size(200, 3000, 10_000), 0
	for seed := range n {
		h := blindHistory(rand.New(rand.NewPCG(uint64(tier.Offset()+seed), 2)))
		r := txn.Register(h, txn.Options{Models: []txn.Model{"parallel-snapshot-isolation"}})
		valid := parallelSnapshot(h, nil, [6]uint{})
		if valid == (r.Verdict == check.Violated) {
			t.Fatalf("seed %d: brute force says valid=%v, got %s\n%s", seed, valid, r.Detail, dump(h))
		}
		if !valid {
			invalid++
		}
	}
	t.Logf("%d histories, %d invalid", n, invalid)
	require.Greater(t, invalid, n/20)
}

const crossed = "w x 1, w y 1 | w x 2, w y 2 | r x 1, r y 2"

func TestExplainsBothOrders(t *testing.T) {
	r := checkText(crossed, txn.Serializable)
	require.Regexp(t, `whichever write to key "[xy]" comes first, T0's write of 1 or T1's write of 2, a cycle results`, r.Detail)
	require.Regexp(t, `(?s)Suppose that .*comes before itself.*Therefore .*comes before itself`, r.Explanation)
}

func TestIsUndecidedWhenTheBudgetRunsOut(t *testing.T) {
	h, _ := history(crossed)
	r := txn.Register(h, txn.Options{Models: []txn.Model{txn.Serializable}, Budget: 1})
	require.Equal(t, check.Undecided, r.Verdict)
	require.Contains(t, r.Detail, "did not finish within the budget of 1 step")
}

// A budget may turn a violation into undecided, but never into ok. The full check is compared with brute force elsewhere.
func TestCutBudgetNeverPassesAnInvalidHistory(t *testing.T) {
	cut := map[txn.Model]int{}
	for seed := range long.Size(30, 1000) {
		h, lists := weakHistory(seed)
		r := rand.New(rand.NewPCG(uint64(tier.Offset()+seed), 4))
		for _, m := range txn.Models() {
			o := txn.Options{Models: []txn.Model{m}}
			if checker(lists)(h, o).Verdict != check.Violated {
				continue
			}
			for range 3 {
				o.Budget = 1 + r.Int64N(1<<r.IntN(10))
				got := checker(lists)(h, o)
				require.NotEqual(t, check.Holds, got.Verdict, "seed %d, %s, budget %d: %s", seed, m, o.Budget, got.Detail)
				if got.Verdict == check.Undecided {
					cut[m]++
				}
			}
		}
	}
	for _, m := range []txn.Model{"update-atomic", "prefix", "consistent-view", txn.SnapshotIsolation, txn.Serializable} {
		require.Positive(t, cut[m], "no budget was small enough for %s", m)
	}
}

// The large history uses up its share of the budget, and the violation is in another component.
func TestSearchesComponentsSeparately(t *testing.T) {
	large := largeHistory(1000, false, false)
	small, _ := history(crossed)
	o := txn.Options{Models: []txn.Model{txn.Serializable}, Budget: 1000}
	require.Contains(t, txn.Register(large, o).Detail, "budget")
	require.Contains(t, txn.Register(slices.Concat(large, small), o).Detail, "no-version-order")
}

func TestDecidesLargeHistories(t *testing.T) {
	for _, models := range [][]txn.Model{
		{txn.StrictSerializable}, {txn.Serializable}, {txn.SnapshotIsolation}, {"consistent-view"},
		{"monotonic-atomic-view"}, {"cursor-stability"}, {txn.ReadAtomic}, {"causal-cerone"}, {"prefix"}, {"update-atomic"},
	} {
		h := largeHistory(long.Size(500, 10_000), false, false)
		require.Regexp(t, `^no anomalies in \d+ committed transactions$`, txn.Register(h, txn.Options{Models: models}).Detail, models)
	}
	h := largeHistory(long.Size(500, 10_000), false, false)
	instantaneous(h)
	require.Equal(t, check.Violated, txn.Register(h, txn.Options{}).Verdict)
	for _, m := range []txn.Model{txn.Serializable, txn.SnapshotIsolation, "consistent-view"} {
		require.Regexp(t, `^no anomalies in \d+ committed transactions$`, txn.Register(h, txn.Options{Models: []txn.Model{m}}).Detail, m)
	}
}

func TestInitialValues(t *testing.T) {
	r := checkText("r x 3 | w x 2 | r x 2")
	require.Equal(t, check.Holds, r.Verdict)
	require.Contains(t, r.Detail, `started with key "x" = 3`)

	const stale = "w x 2 | r x 3 | r x 2"
	require.Equal(t, check.Undecided, checkText(stale, txn.Serializable).Verdict, "3 may be corrupt")
	require.Contains(t, checkText(stale).Detail, `garbage-read: T1 read key "x" = 3`)
	const preset = "r y 3 | " + stale // shows that registers start at 3
	require.Equal(t, check.Holds, checkText(preset, txn.Serializable).Verdict)
	require.Contains(t, checkText(preset).Detail, `T2 read key "x" = 3, which T1 overwrote with 2`)
	require.Contains(t, checkText("r x 3, w x 1 | r x 3, w x 2", "cursor-stability").Detail, "lost-update")

	h, _ := history("r x 3 | w x 2")
	require.Contains(t, txn.Register(h, txn.Options{StartsEmpty: true}).Detail, "garbage-read")
}
