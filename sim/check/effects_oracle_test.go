package check

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// A linearizable history has no duplicated or lost appends, whatever other operations the key had. A non-linearizable
// history may have either verdict.
func TestLinearizableEffectsAreOnce(t *testing.T) {
	violated := 0
	for n := range trials(2000) {
		r := rand.New(rand.NewPCG(uint64(n), 4))
		h := shape{ops: 2 + r.IntN(40), clients: 1 + r.IntN(5), keys: 1 + r.IntN(2), kinds: mixes[2+n%4], unknown: 4 + r.IntN(8), mutations: r.IntN(3)}.random(r)
		once := effectsOnce(h, Options{})
		if once.Verdict == Violated {
			violated++
			require.Equal(t, Violated, Linearizable(h, Options{}).Verdict, "history %d: %v\n%s", n, once, show(h))
		}
	}
	require.Positive(t, violated)
}

// A read is compared only with the appends since the last put, however long the history is.
func TestReadIsNotComparedWithOverwrittenAppends(t *testing.T) {
	var h History
	add := func(op Op, result Result) {
		at := sim.Time(10 * len(h))
		h = append(h, Operation{ID: len(h), Op: op, Invoke: at, Return: at + 5, Outcome: OK, Result: result})
	}
	for round := range 100 {
		put := fmt.Sprint("p", round, ";")
		suffix := fmt.Sprint("a", round, ";")
		add(Op{Kind: Put, Value: put}, Result{})
		add(Op{Kind: Append, Value: suffix}, Result{})
		add(Op{Kind: Get}, Result{Value: put + suffix, Found: true})
	}
	a, _ := newAppended(h, partition(h).ops)
	for read := int32(2); int(read) < len(h); read += 3 {
		require.Equal(t, []int32{read - 1}, a.uncovered(read, h[read].Invoke))
	}
	require.Equal(t, Holds, effectsOnce(h, Options{}).Verdict)
	h[152].Result.Value = "p50;"
	require.Contains(t, effectsOnce(h, Options{}).Detail, `without "a50;"`)
}
