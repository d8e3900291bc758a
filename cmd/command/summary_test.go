package command

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/simtest/long"
)

func TestSummaryOfALostMajorityHasItsLoopOnce(t *testing.T) {
	long.Only(t, "hunts a whole table")
	inEmptyDir(t)
	_, out, errs := lightcone(t, "tolerates", "paxos", "--max-down", "2", "--events", "60000", "-v")
	summary := regexp.MustCompile(`(?s)n\d and n\d stay down.*?\nstuck: `).FindString(out)
	require.Regexp(t, `\nloop, \d+ times`, summary, out+errs)
	require.LessOrEqual(t, strings.Count(summary, "\n"), 15, summary)
}
