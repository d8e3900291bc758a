package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

func TestZeroIsAMissingKeyOnlyIfNoReadReturnsNull(t *testing.T) {
	verdictOn := func(values ...any) check.Verdict {
		var h jepsen.History
		for i, v := range values {
			steps := []any{[]any{"r", int64(i), v}}
			h = append(h, jepsen.Op{Index: i, Process: i, F: "txn", Outcome: check.OK, Value: steps, Result: steps})
		}
		return rwRegister().Check(h, &Config{}).Verdict
	}
	require.Equal(t, check.Holds, verdictOn(int64(0), int64(0)))
	require.Equal(t, check.Violated, verdictOn(int64(0), nil))
	require.Equal(t, check.Violated, verdictOn(int64(7)))
}
