package programs

import (
	"testing"

	"github.com/stretchr/testify/require"

	hosted "lightcone/internal/host/program"
	"lightcone/sim"
	"lightcone/sim/check"
)

// The linearizability checker decides independently which values may remain after the puts.
func TestFinalValueIsLostUnlessSomeOrderOfPutsLeavesIt(t *testing.T) {
	put := func(value string, invoke, ret sim.Time, outcome check.Outcome) check.Operation {
		return check.Operation{Op: check.Op{Kind: check.Put, Value: value}, Invoke: invoke, Return: ret, Outcome: outcome}
	}
	h := check.History{
		put("overwritten", 0, 10, check.OK),
		put("unknown", 5, sim.Never, check.Unknown),
		put("concurrent", 20, 40, check.OK),
		put("last", 30, 50, check.OK),
		{Invoke: 100, Return: 110, Outcome: check.OK},
	}
	var puts []*check.Operation
	for i := range h {
		h[i].ID = i
		h[i].Client = i
		if h[i].Op.Kind == check.Put {
			puts = append(puts, &h[i])
		}
	}
	read := &h[len(h)-1]
	for _, value := range []string{"", "overwritten", "unknown", "concurrent", "last", "invented"} {
		read.Result = check.Result{Value: value, Found: value != ""}
		isLost := evidence{Result: &hosted.Result{}}.lossOf(read, puts) != ""
		require.Equal(t, check.Linearizable(h, check.Options{}).Verdict == check.Violated, isLost, value)
	}
}
