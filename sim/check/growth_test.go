package check

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// grown returns a random history of a grow-only counter.
func grown(r *rand.Rand, ops int, unknown float64, spoil float64) []objectOp {
	sum := int64(0)
	objectOps := randomOperations(r, ops, unknown, spoil, func(int) objectOp {
		if r.IntN(2) == 0 {
			return objectOp{does: doRead, n: sum}
		}
		n := int64(1 + r.IntN(5))
		sum += n
		return objectOp{does: doAdd, n: n}
	}, func(d *objectOp) {
		if d.does == doRead {
			d.n += int64(r.IntN(5) - 2)
		}
	})
	slices.SortStableFunc(objectOps, byTime)
	return objectOps
}

// Brute force confirms every history that growth accepts, and growth accepts most linearizable histories.
func TestGrowthIsSure(t *testing.T) {
	found, missed := 0, 0
	for n := range trials(4000) {
		objectOps := grown(rand.New(rand.NewPCG(uint64(n), 21)), 7, 0.2, 0.2)
		g, grows := newGrowth(objectOps)
		require.True(t, grows)
		holds := someOrder("counter", objectOps, make([]bool, len(objectOps)), nil)
		switch got := g.holds(10_000); {
		case got:
			require.True(t, holds, "history %d: %v", n, labels(objectOps))
			found++
		case holds:
			missed++
		}
	}
	t.Log(found, "found,", missed, "missed")
	require.Greater(t, found, trials(500))
	require.Less(t, missed, found/50)
}

// The check decides a minute-long counter history in which one response in twenty is lost.
func TestLongCounter(t *testing.T) {
	objectOps := grown(rand.New(rand.NewPCG(3, 4)), 6000, 0.05, 0)
	require.Equal(t, Holds, checkObject("counter", slices.Clone(objectOps), nil, Options{}).Verdict)
	for i := len(objectOps) * 9 / 10; ; i++ {
		if d := &objectOps[i]; d.does == doRead && d.outcome == OK {
			d.n = 0
			break
		}
	}
	require.Equal(t, Violated, checkObject("counter", objectOps, nil, Options{}).Verdict)
}
