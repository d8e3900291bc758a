package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The first line identifies a failure in the files of known failures.
func TestMissedWriteStaysOutOfTheFirstLine(t *testing.T) {
	report := Linearizable(History{
		{ID: 0, Client: 0, Op: Op{Kind: Put, Key: "x", Value: "a"}, Invoke: 1e6, Return: 20e6, Outcome: OK},
		{ID: 1, Client: 1, Op: Op{Kind: Get, Key: "x"}, Invoke: 2e6, Return: 3e6, Outcome: OK, Result: Result{Found: true, Value: "a"}},
		{ID: 2, Client: 2, Op: Op{Kind: Get, Key: "x"}, Invoke: 4e6, Return: 5e6, Outcome: OK},
	}, Options{})
	const headline = `c2 read x = none at 4ms..5ms, but c1 had already read "a" by 3ms`
	require.Equal(t, headline, report.Witness.Story[0])
	require.Equal(t, "key x: "+headline+"\n"+`c2 missed c0's write of "a", begun at 1ms`, report.Detail)
}
