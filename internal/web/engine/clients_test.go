package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/check"
)

// A recorded trace may write one value twice. The read can then have seen either put.
func TestStaleReadsWithARepeatedValue(t *testing.T) {
	put := func(value string, from, to sim.Time) check.Operation {
		return check.Operation{Op: check.Op{Kind: check.Put, Key: "x", Value: value}, Invoke: from, Return: to, Outcome: check.OK}
	}
	read := check.Operation{Op: check.Op{Kind: check.Get, Key: "x"}, Invoke: 7, Return: 8, Outcome: check.OK, Result: check.Result{Found: true, Value: "A"}}
	require.Equal(t, map[int]int{3: 2}, staleReads(check.History{put("A", 1, 2), put("A", 3, 4), put("B", 5, 6), read}))
	require.Empty(t, staleReads(check.History{put("A", 1, 9), put("A", 3, 4), put("B", 5, 6), read}))
}
