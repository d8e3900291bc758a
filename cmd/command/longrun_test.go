package command

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRunThatReachesItsLimitGetsAdvice(t *testing.T) {
	code, _, stderr := lightcone(t, "run", yearly(t, "year-idle"), "--set", "limits.events=1000", "--data-only", "-o", t.TempDir())
	require.Equal(t, exitUndecided, code)
	require.Contains(t, stderr, "limits.events has stopped the run")
	require.Contains(t, stderr, " stress ")
}
