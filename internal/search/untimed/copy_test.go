package untimed

import (
	"log"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// holder is a process with one part.
type holder struct {
	sim.Process
	part any
}

// copyOfPart returns the part in a copy of its process, or nil if there is no copy.
func copyOfPart(part any) any {
	copied, _ := Copy(&holder{part: part})
	if copied == nil {
		return nil
	}
	return copied.(*holder).part
}

func TestCopySharesOnlyStandardLoggers(t *testing.T) {
	require.Same(t, log.Default(), copyOfPart(log.Default()))
	require.Same(t, slog.Default(), copyOfPart(slog.Default()))

	type txLogger struct{ entries []int }
	state := &txLogger{entries: []int{1}}
	require.Equal(t, state, copyOfPart(state))
	require.NotSame(t, state, copyOfPart(state))

	type testLogger struct{ t *testing.T }
	require.Nil(t, copyOfPart(&testLogger{t}))
}

func TestSliceThatContainsItselfIsNotCopied(t *testing.T) {
	cycle := make([]any, 2)
	cycle[0] = cycle
	cycle[1] = cycle
	require.True(t, copyOfPart(cycle) == nil) // require.Nil would print the cycle
}

func TestCopyLimitsDepthAndNotSize(t *testing.T) {
	long := make([]int, 2*maxDepth)
	require.Equal(t, long, copyOfPart(long))
}
