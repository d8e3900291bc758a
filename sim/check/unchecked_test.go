package check_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// Each history is wrong in a way that the check does not examine.
func TestWhatWasNotExaminedDoesNotPass(t *testing.T) {
	const table = "client,op,value,result,start,end\n"
	const missedOwnWrite = table + "1,write,5,,0,1\n1,read,,5,2,3\n1,cas,[5 6],false,4,5\n"
	for _, c := range []struct {
		history, check, says string
	}{
		{missedOwnWrite, "causal", "compare-and-swap"},
		{missedOwnWrite, "read-your-writes", "compare-and-swap"},
		{missedOwnWrite, "quorum-rule", "compare-and-swap"},
		{table + "1,write,5,,0,1\n1,delete,,false,2,3\n1,delete,,,4,5\n1,read,,,6,7\n", "linearizable", "its deletes"},
		{table + "1,add,1,,0,10\n2,add,2,,0,10\n1,contains,1,true,10,20\n2,contains,2,false,10,20\n", "linearizable", "same instant"},
	} {
		_, j := checkText(t, c.history, check.Question{Checks: []string{c.check}})
		require.Equal(t, check.Undecided, j.Reports[0].Verdict, "%v", j.Reports[0])
		require.Contains(t, j.Reports[0].Detail, c.says)
	}
}
